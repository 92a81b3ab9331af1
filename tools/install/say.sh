# shellcheck shell=bash
# Messages of the installation scripts.

# say TEXT...: prints progress to standard output.
say() {
  printf '%s\n' "$*"
}

# print_error TEXT...: prints an error to standard error, as one line that ends with the solution.
print_error() {
  printf '%s\n' "$*" >&2
}
