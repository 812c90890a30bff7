/* Reads and writes the record that holds the registry's country. */
#include "model/country.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/request.h"
#include "model/rrset.h"

#include <string.h>

enum { COUNTRY_TTL_S = 300 };

const struct blob country_owner = { (const uint8_t *)"\10_country", 9 };

/* The regions that libphonenumber knows. They are copied here because neither the rules nor e164ctl
 * may call that library. */
static const char codes[] =
    "AC AD AE AF AG AI AL AM AO AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ "
    "BR BS BT BW BY BZ CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO "
    "DZ EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GT GU "
    "GW GY HK HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN KP KR KW "
    "KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT "
    "MU MV MW MX MY MZ NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PR PS PT "
    "PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TA "
    "TC TD TG TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG US UY UZ VA VC VE VG VI VN VU WF WS XK "
    "YE YT ZA ZM ZW ";

bool
country_parse(char out[COUNTRY_TEXT], const char *text)
{
	if (strlen(text) != COUNTRY_LEN)
		return false;
	if (dns_equal((const uint8_t *)text, "uk", COUNTRY_LEN)) /* ISO 3166 reserves it for GB */
		text = "GB";
	for (const char *code = codes; *code != '\0'; code += COUNTRY_LEN + 1) {
		if ((text[0] & ~0x20) == code[0] && (text[1] & ~0x20) == code[1]) {
			memcpy(out, code, COUNTRY_LEN);
			out[COUNTRY_LEN] = '\0';
			return true;
		}
	}
	return false;
}

struct request_rr
country_change(struct arena *arena, const char *code)
{
	require(strlen(code) == COUNTRY_LEN);
	const uint8_t rdata[] = { COUNTRY_LEN, (uint8_t)code[0], (uint8_t)code[1] };

	return (struct request_rr){ country_owner, TYPE_TXT, CLASS_IN, COUNTRY_TTL_S,
		arena_copy_blob(arena, (struct blob){ rdata, sizeof rdata }) };
}

bool
country_read(char out[COUNTRY_TEXT], struct blob rrsets)
{
	struct blob rdata;

	if (rrset_only(rrsets, TYPE_TXT, &rdata) != OK || rdata.len != 1 + COUNTRY_LEN)
		return false;
	const char text[] = { (char)rdata.data[1], (char)rdata.data[2], '\0' };
	return country_parse(out, text);
}
