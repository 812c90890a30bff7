EXTRA_DIST += src/phone/README.md

noinst_LIBRARIES += src/libphone.a
src_libphone_a_SOURCES = \
	src/phone/phone.cc \
	src/phone/phone.h \
	src/phone/shared_plan.c \
	src/phone/shared_plan.h \
	src/phone/spelling.c \
	src/phone/spelling.h \
	src/phone/spelling_list.c \
	src/phone/spelling_list.h
# phone.cc is built like the library that it calls, without sanitizers.
# -Wno-cpp: older versions of Abseil include <ciso646>, which warns in C++20.
AM_CXXFLAGS = -std=c++23 -Wall -Wextra -Wno-cpp -fPIE -fstack-protector-strong \
	$(PROTOBUF_CFLAGS)
