#!/bin/sh
echo 'This script cannot tell whether the bug shows: a statement may reach outside the database. Run the steps by hand.' >&2
exit 125
