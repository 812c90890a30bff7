/*
 * The record types that the registry defines for itself, from the range for private use
 * (RFC 6895 3.1). Each row names the header that describes its rdata. The numbers are stored on
 * disk and order the records of a name, so they never change. Keep the rows sorted.
 * Each type that is stored at private names also has a case in model/private_records.c.
 */
#ifndef MODEL_PRIVATE_TYPE_H
#define MODEL_PRIVATE_TYPE_H

enum {
	TYPE_PRIVATE_FIRST = 65280, /* start of the range */

	TYPE_KEY_RECORD = 65280,       /* model/key.h */
	TYPE_REGISTRAR_RECORD = 65281, /* model/registrar.h */
	TYPE_PIN_RECORD = 65282,       /* model/pin.h */
	TYPE_ATTEMPTS_RECORD = 65283,  /* model/failed_attempts.h */
	TYPE_KEY_NAME_RECORD = 65284,  /* model/key.h */
	TYPE_CODE_RECORD = 65285,      /* model/pin.h */
	TYPE_ORDER_RECORD = 65286,     /* model/port_order.h */
	TYPE_ACCOUNT_RECORD = 65287,   /* model/account.h */
	TYPE_GUESSES_RECORD = 65288,   /* model/failed_attempts.h */
	TYPE_ORDER_NUMBERS = 65289,    /* model/port_order.h */
	TYPE_SIGN_OUTS = 65290,        /* model/sign_outs.h */
	TYPE_SIGNING_RECORD = 65292,   /* model/signing.h */
	TYPE_SIGNING_COMMAND = 65293,  /* model/signing.h */
	TYPE_SECRETS_RECORD = 65296,   /* model/secrets.h */
	TYPE_WRAPPED_KEY = 65297,      /* model/secrets.h */
	TYPE_SLOT_GAP = 65298,         /* model/slot_gap.h */
	TYPE_BACKUP_KEY = 65299,       /* model/backup_key.h */
	TYPE_NUMBERING = 65300,        /* model/numbering.h */
	TYPE_DEFAULT_CHANGES = 65301,  /* rules/access/default_rule.h */
	TYPE_CLUSTER_VERSION = 65302,  /* model/version.h */
	TYPE_LAST_RELEASE = 65310,     /* model/last_release.h */
	TYPE_RESTORE = 65311,          /* rules/history/restore_rule.h; only in requests */
	TYPE_PARKED_ROUTES = 65312,    /* model/suspension.h */
};

#endif
