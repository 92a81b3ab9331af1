# shellcheck shell=bash
# Steps to test an installed package. The calling script must define:
#   trunkline ARGUMENT...   runs the installed command
#   fetch URL               prints the response of the service
#   home                    home folder of the user who runs the command
#   system                  root folder of the system with the package, or "" for this machine

# Code for `node -e` that prints the response of a URL.
# shellcheck disable=SC2034 # used by the calling scripts
readonly FETCH='fetch(process.argv[1], { headers: { accept: "text/html" } }).then(async (page) => console.log(await page.text()))'

# run COMMAND... -- TEXT: runs COMMAND. Ends the script unless COMMAND succeeds and its output contains TEXT.
run() {
  local -a command=()
  while [[ $1 != -- ]]; do command+=("$1") && shift; done
  local output status=0
  output=$("${command[@]}" 2>&1) || status=$?
  case $status in
    0) ;;
    124) printf '%s\n%s timed out\n' "$output" "${command[*]}" >&2 && exit 1 ;;
    *) printf '%s\n%s failed\n' "$output" "${command[*]}" >&2 && exit 1 ;;
  esac
  [[ $output == *"$2"* ]] || { printf '%s\nthe output of %s does not contain: %s\n' "$output" "${command[*]}" "$2" >&2 && exit 1; }
  echo "ok: ${command[*]}"
}

# check DESCRIPTION COMMAND...: ends the script if COMMAND fails.
check() {
  "${@:2}" || { echo "check failed: $1" >&2 && exit 1; }
  echo "ok: $1"
}

# test_main_commands VERSION: tests the commands that need no hosts.
test_main_commands() {
  local state=$home/.local/state/trunkline/simulated url bundle
  run trunkline --version -- "$1"
  run trunkline help install -- "Start the service"
  run trunkline serve --simulated --detach --port 0 -- "http://"
  run trunkline migrate web-01 --to ada --dry-run --state "$state" -- "can migrate to ada"
  run trunkline migrate web-01 --to ada --state "$state" -- "web-01 migrated from grace to ada"
  url=$(sed -E 's/.*"url":"([^"]*)".*/\1/' "$system$state/service.json")
  run fetch "$url/" -- '<div id="'
  run trunkline simulate one-host-hot -- "end: score"
  # Ignores the exit code, because this machine may lack programs.
  check "trunkline doctor" grep -q '"findings"' <<<"$(trunkline doctor --json || true)"
  run trunkline support-bundle --state "$state" --output "$home/bundle.tar.gz" -- "controller.json"
  bundle=$(tar -xzOf "$system$home/bundle.tar.gz" | tr -d '\0')
  check "a support bundle contains the migration" grep -q '"switching"' <<<"$bundle"
  check "a support bundle contains no token" test "$(grep -cE 'trunkline_[A-Za-z0-9_-]{43}' <<<"$bundle")" = 0
  run trunkline serve --stop --state "$state" -- "has stopped"
  # Only this command loads the PostgreSQL client. It must fail because there is no server, not because code is missing.
  printf 'store: { url: "postgres://localhost/trunkline?host=/nonexistent" }\n' >"$system$home/shared.yaml"
  check "the command tries to connect to the database" grep -q "ENOENT /nonexistent" \
    <<<"$(trunkline serve --config "$home/shared.yaml" --state "$home/shared" 2>&1 || true)"
}
