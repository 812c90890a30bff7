/* Folds texts, so that they can be compared without regard to case and accents. Any thread. */
#ifndef BASE_FOLD_H
#define BASE_FOLD_H

#include "base/bytes.h"

/*
 * Fold case, drop accents, and normalize to NFKC (Unicode 3.13, caseless matching).
 * @return a string that the caller frees; NULL if memory runs out, or if the text is not UTF-8.
 */
char *text_fold(struct blob text);

#endif
