# E164D_CFLAGS(FLAGS): add those that the compiler takes to AM_CFLAGS.
AC_DEFUN([E164D_CFLAGS], [
for flag in $1; do
  AS_VAR_PUSHDEF([known], [e164d_cv_cflag_$flag])
  AC_CACHE_CHECK([whether $CC takes $flag], [known], [
    save_CFLAGS=$CFLAGS
    CFLAGS="$CFLAGS -Werror $flag"
    AC_LINK_IFELSE([AC_LANG_PROGRAM([])], [AS_VAR_SET([known], [yes])],
      [AS_VAR_SET([known], [no])])
    CFLAGS=$save_CFLAGS])
  AS_VAR_IF([known], [yes], [AM_CFLAGS="$AM_CFLAGS $flag"])
  AS_VAR_POPDEF([known])
done
])

# E164D_LDFLAGS(FLAGS): add those that the linker takes to AM_LDFLAGS.
AC_DEFUN([E164D_LDFLAGS], [
for flag in $1; do
  AS_VAR_PUSHDEF([known], [e164d_cv_ldflag_$flag])
  AC_CACHE_CHECK([whether the linker takes $flag], [known], [
    save_LDFLAGS=$LDFLAGS
    LDFLAGS="$LDFLAGS $flag"
    AC_LINK_IFELSE([AC_LANG_PROGRAM([])], [AS_VAR_SET([known], [yes])],
      [AS_VAR_SET([known], [no])])
    LDFLAGS=$save_LDFLAGS])
  AS_VAR_IF([known], [yes], [AM_LDFLAGS="$AM_LDFLAGS $flag"])
  AS_VAR_POPDEF([known])
done
])

# E164D_CONSOLE_LIB(PACKAGE, NAME, OTHER_NAMES): find a file of a JavaScript
# package, link it as javascript/PACKAGE/NAME, and add that to CONSOLE_LIBS.
AC_DEFUN([E164D_CONSOLE_LIB], [
for name in $2 $3; do
  for file in "$with_javascript/$1/$name" "$with_javascript/$1/dist/$name"; do
    test -r "$file" && break 2
  done
done
AS_IF([test ! -r "$file"],
  [AC_MSG_ERROR([$with_javascript/$1 has no m4_map_args_w([$2 $3], [], [], [ or ]) (Debian: libjs-$1; npm: $1, and use --with-javascript)])])
AS_TR_SH([path_$2])=$file
AC_CONFIG_LINKS([javascript/$1/$2:$]AS_TR_SH([path_$2]))
AC_SUBST([CONSOLE_LIBS], ["$CONSOLE_LIBS javascript/$1/$2"])
])
