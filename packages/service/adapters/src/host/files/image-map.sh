#!/bin/sh
# Adds up the parts of a disk that are mapped to data, because the map of a large image has millions of lines.
# Arguments: those of `qemu-img map`. Prints the bytes of all data, of the data in the image itself, and of its holes.
{ qemu-img map -U --output=json "$@" && echo complete; } | awk '
  /"data": true/ {
    bytes = $0
    sub(/.*"length": /, "", bytes)
    all += bytes
    if (/"depth": 0,/) own += bytes
    if (/"zero": true/) holes += bytes
  }
  /complete$/ { is_complete = 1 }
  END {
    if (!is_complete) exit 1
    printf "mapped %.0f %.0f %.0f\n", all, own, holes
  }'
