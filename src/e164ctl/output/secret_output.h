/*
 * Keeps the secrets that a command prints from the other users of the machine. The shell creates
 * the file of `e164ctl key add NAME >FILE`, usually with a mode that lets everybody read it.
 */
#ifndef E164CTL_OUTPUT_SECRET_OUTPUT_H
#define E164CTL_OUTPUT_SECRET_OUTPUT_H

/*
 * If standard output is a regular file, take all rights from its group and from others. A command
 * that prints a key, an invitation, a PIN or a port code calls this before it asks for the secret.
 * @return false, after printing an error, if everybody can still read the file. The command must
 * then end without a change.
 */
bool secret_output_protect(void);

#endif
