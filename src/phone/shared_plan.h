/*
 * Some territories are dialed like a part of a neighbor's numbering plan, but have another country
 * code. In France, 02 62 42 00 01 is +262 262 42 00 01 on Réunion; libphonenumber takes it for
 * +33 2 62 42 00 01, which does not exist.
 *
 * Any thread may call this function.
 */
#ifndef PHONE_SHARED_PLAN_H
#define PHONE_SHARED_PLAN_H

#include "phone/phone.h"

/*
 * Find out whether a dialed number really has another country code.
 * @param out the number's digits with its real country code, if true is returned.
 * @param digits the caller's country code, followed by the national significant number.
 */
bool shared_plan_correct(char out[PHONE_TEXT], const char *digits);

#endif
