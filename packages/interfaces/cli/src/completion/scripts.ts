/** Each script calls `trunkline __complete` (answer-shell.ts) for the completions at the cursor. */

export const shells = ["bash", "zsh", "fish"] as const;
export type Shell = (typeof shells)[number];

export const completionScripts: Readonly<Record<Shell, string>> = {
  bash: `# bash completion of trunkline
_trunkline() {
  local -a answer
  mapfile -t answer < <("\${1:-trunkline}" __complete bash "\${COMP_LINE:0:COMP_POINT}" "$COMP_WORDBREAKS" 2>/dev/null)
  case \${answer[0]-} in
    partial) compopt -o nospace ;;
    files) compopt -o default ;;
  esac
  COMPREPLY=("\${answer[@]:1}")
}
complete -F _trunkline trunkline
`,
  zsh: `#compdef trunkline
_trunkline() {
  local -a answer space
  answer=("\${(@f)$(\${~words[1]} __complete zsh "\${(@Q)words[2,CURRENT-1]}" "\${(Q)PREFIX}" 2>/dev/null)}")
  case $answer[1] in
    partial) space=(-S '') ;;
    files) _files; return ;;
  esac
  shift answer
  (($#answer)) && _describe trunkline answer "$space[@]"
}
if [[ $funcstack[1] = _trunkline ]]; then _trunkline "$@"; else compdef _trunkline trunkline; fi
`,
  fish: `# fish completion of trunkline
function __trunkline_complete
    set -l words (commandline -xpc 2>/dev/null; or commandline -opc)
    set -l current (commandline -ct)
    set -l answer ($words[1] __complete fish $words[2..-1] "$current" 2>/dev/null)
    if test "$answer[1]" = files
        __fish_complete_path $current
    else
        string join \\n -- $answer[2..-1]
    end
end
complete -c trunkline -f -a '(__trunkline_complete)'
`,
};
