AC_PREREQ([2.71])
AC_INIT([e164d], [1.4.0-dev], [], [e164d])
AC_CONFIG_SRCDIR([src/base/status.def])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects no-dist-gzip dist-xz -Wall])
AM_SILENT_RULES([yes])
CC=$("$srcdir/contrib/compiler" ${CC:+"$CC"}) ||
  AC_MSG_ERROR([GCC 16 or Clang 19 is needed, or a later one: run contrib/packages, or name it in CC])
AC_USE_SYSTEM_EXTENSIONS
AC_PROG_CC
AC_PROG_CXX
AM_PROG_AR
AC_SUBST([ARFLAGS], [cr])
AC_PROG_RANLIB
AC_CHECK_TOOL([NM], [nm], [nm])
PKG_PROG_PKG_CONFIG
AC_SYS_LARGEFILE

# --- switches
AC_ARG_ENABLE([developer],
  [AS_HELP_STRING([--enable-developer], [warnings are errors])])
AC_ARG_ENABLE([debug],
  [AS_HELP_STRING([--enable-debug],
    [check the invariants of data structures (implied by ASan)])])
AC_ARG_ENABLE([asan],
  [AS_HELP_STRING([--enable-asan], [AddressSanitizer])])
AC_ARG_ENABLE([ubsan],
  [AS_HELP_STRING([--enable-ubsan], [UndefinedBehaviorSanitizer])])
AC_ARG_ENABLE([tsan],
  [AS_HELP_STRING([--enable-tsan], [ThreadSanitizer])])
AC_ARG_ENABLE([coverage],
  [AS_HELP_STRING([--enable-coverage], [gcov counters])])
AC_ARG_ENABLE([fuzz],
  [AS_HELP_STRING([--enable-fuzz], [libFuzzer programs (clang only)])])

# --- the language
# Without the second flag, GCC lets { 0 } clear only the first member of a union.
E164D_CFLAGS([-std=c23 -fzero-init-padding-bits=unions])
AS_IF([test "x$enable_fuzz" = xyes], [enable_asan=yes enable_ubsan=yes])
AS_IF([test "x$enable_debug" = xyes || test "x$enable_asan" = xyes],
  [AC_DEFINE([ENABLE_DEBUG], [1], [debug_check() runs its argument.])])

# --- warnings and hardening: those the compiler knows
E164D_CFLAGS([-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion dnl
  -Wstrict-prototypes -Wmissing-prototypes -Wold-style-definition -Wcast-qual dnl
  -Wcast-align -Wpointer-arith -Wwrite-strings -Wundef -Wvla -Wformat=2 dnl
  -Wimplicit-fallthrough -Wnull-dereference -Wdouble-promotion dnl
  -Wlogical-op -Wduplicated-cond -Wjump-misses-init dnl
  -Wno-missing-field-initializers dnl
  -fno-strict-aliasing -fstack-protector-strong -ftrivial-auto-var-init=zero dnl
  -fstack-clash-protection -fcf-protection])
AS_IF([test "x$enable_developer" = xyes], [E164D_CFLAGS([-Werror])])
sanitize=
AS_IF([test "x$enable_asan" = xyes], [sanitize="$sanitize,address"])
AS_IF([test "x$enable_asan" = xyes],
  [AC_DEFINE([__SANITIZE_ADDRESS__], [1], [gcc defines it, clang does not.])])
AS_IF([test "x$enable_ubsan" = xyes], [sanitize="$sanitize,undefined"])
AS_IF([test "x$enable_tsan" = xyes], [sanitize="$sanitize,thread"])
AS_IF([test "x$enable_fuzz" = xyes], [sanitize="$sanitize,fuzzer-no-link"])
AS_IF([test -n "$sanitize"],
  [E164D_CFLAGS([-fsanitize=${sanitize#,} -fno-sanitize-recover=all -fno-omit-frame-pointer])
   AM_LDFLAGS="$AM_LDFLAGS -fsanitize=${sanitize#,}"],
  [AM_CPPFLAGS="$AM_CPPFLAGS -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2"
   E164D_LDFLAGS([-Wl,-z,relro -Wl,-z,now -pie])
   E164D_CFLAGS([-fPIE])])
# CFLAGS come last, so only they can turn off the optimizations that merge lines.
AS_IF([test "x$enable_coverage" = xyes],
  [E164D_CFLAGS([--coverage -fprofile-update=atomic])
   CFLAGS="$CFLAGS -Og"
   AM_LDFLAGS="$AM_LDFLAGS --coverage"])
AM_CONDITIONAL([FUZZ], [test "x$enable_fuzz" = xyes])
AM_CONDITIONAL([SANITIZE], [test -n "$sanitize"])
AC_SUBST([AM_CFLAGS])
AC_SUBST([AM_CPPFLAGS])
AC_SUBST([AM_LDFLAGS])

# --- the system: 64 bits, and what e164d needs beyond POSIX
AC_COMPILE_IFELSE([AC_LANG_SOURCE([[_Static_assert(sizeof(void *) >= 8, "");]])], [],
  [AC_MSG_ERROR([a 64-bit system is needed: e164d keeps all numbers in memory, and a country does not fit into a 32-bit address space])])
for header in sys/queue.h sys/eventfd.h sys/prctl.h sys/signalfd.h; do
  AC_CHECK_HEADER([$header], [],
    [AC_MSG_ERROR([$header is missing: e164d needs Linux with glibc 2.34 or later])])
done
for function in accept4 closefrom getrandom malloc_trim malloc_usable_size \
    mallopt pthread_timedjoin_np recvmmsg renameat2 sched_getaffinity \
    secure_getenv; do
  AC_CHECK_FUNC([$function], [],
    [AC_MSG_ERROR([$function() is missing: e164d needs Linux with glibc 2.34 or later])])
done

# --- libraries
PKG_CHECK_MODULES([LDNS], [ldns >= 1.8])
PKG_CHECK_MODULES([EVENT], [libevent_core >= 2.1 libevent_openssl >= 2.1])
PKG_CHECK_MODULES([SSL], [libssl >= 3.0 libcrypto >= 3.0])
PKG_CHECK_MODULES([SODIUM], [libsodium >= 1.0.18])
PKG_CHECK_MODULES([YAML], [yaml-0.1])
PKG_CHECK_MODULES([JANSSON], [jansson >= 2.14])
PKG_CHECK_MODULES([UTF8PROC], [libutf8proc >= 2.1])
PKG_CHECK_MODULES([ZSTD], [libzstd])
PKG_CHECK_MODULES([MHD], [libmicrohttpd >= 0.9.75])
PKG_CHECK_MODULES([CURL], [libcurl >= 7.84])
PKG_CHECK_MODULES([ZLIB], [zlib])
PKG_CHECK_MODULES([CMOCKA], [cmocka], [have_cmocka=yes], [have_cmocka=no])
AM_CONDITIONAL([CMOCKA], [test "x$have_cmocka" = xyes])
AC_CHECK_HEADER([db.h], [],
  [AC_MSG_ERROR([db.h of Berkeley DB 5.3 is missing (Debian: libdb5.3-dev)])])
AC_PREPROC_IFELSE([AC_LANG_PROGRAM([[
#include <db.h>
#if DB_VERSION_MAJOR != 5 || DB_VERSION_MINOR < 3
#error "not 5.3"
#endif
]])], [], [AC_MSG_ERROR([Berkeley DB 5.3 is needed (Debian: libdb5.3-dev)])])
AC_CHECK_LIB([db-5.3], [db_env_create], [DB_LIBS=-ldb-5.3],
  [AC_CHECK_LIB([db], [db_env_create], [DB_LIBS=-ldb],
    [AC_MSG_ERROR([libdb of Berkeley DB 5.3 is missing])])])
AC_SUBST([DB_LIBS])

# libphonenumber has no pkg-config file. Programs are linked as C, and only
# those that call it load it.
PKG_CHECK_MODULES([PROTOBUF], [protobuf])
AC_LANG_PUSH([C++])
AC_PREPROC_IFELSE([AC_LANG_SOURCE([[#include <phonenumbers/phonenumberutil.h>]])], [],
  [AC_MSG_ERROR([libphonenumber or a C++ compiler is missing (Debian: libphonenumber-dev, g++)])])
AC_LANG_POP([C++])
AC_SUBST([PHONE_LIBS],
  ["-Wl,--push-state,--as-needed -lphonenumber $PROTOBUF_LIBS -lstdc++ -Wl,--pop-state"])

# The console's libraries are compiled into e164d, like its other files.
AC_ARG_WITH([javascript],
  [AS_HELP_STRING([--with-javascript=DIR],
    [has the directories chart.js and leaflet, as in Debian or npm (/usr/share/javascript)])],
  [], [with_javascript=/usr/share/javascript])
E164D_CONSOLE_LIB([chart.js], [chart.min.js], [chart.umd.min.js chart.umd.js])
E164D_CONSOLE_LIB([leaflet], [leaflet.min.js], [leaflet.js])
E164D_CONSOLE_LIB([leaflet], [leaflet.css])

AC_CONFIG_FILES([Makefile])
AC_OUTPUT
