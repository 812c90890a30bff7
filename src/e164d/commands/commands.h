/*
 * The commands of e164ctl that write a state directory: `init`, `join`, `recover` and `backup
 * restore`. They need the rules, Paxos and Berkeley DB, which the client does not contain. So
 * e164ctl executes `e164d --for-e164ctl COMMAND ARGUMENTS`, and e164d answers in its name.
 */
#ifndef E164D_COMMANDS_COMMANDS_H
#define E164D_COMMANDS_COMMANDS_H

/* Run one of these commands, before any thread exists.
 * @param verb its whole name, such as "backup restore".
 * @param argv its options and arguments.
 * @return the exit code of e164ctl. */
int commands_run(const char *verb, int argc, char **argv);

#endif
