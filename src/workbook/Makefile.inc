EXTRA_DIST += src/workbook/README.md

# e164-plan finds the modules relative to itself.
workbookdir = $(bindir)/../share/e164ctl
dist_workbook_DATA = \
	src/workbook/e164_format.py \
	src/workbook/e164_table.py \
	src/workbook/e164_workbook.py
