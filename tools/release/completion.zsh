# Types an incomplete trunkline command and Tab into an interactive zsh, and prints the completed line.
zmodload zsh/zpty
zpty shell "zsh -f -i"
zpty -w shell "autoload -U compinit; compinit -u -D; echo rea''dy"
zpty -r -m shell seen '*ready*'
zpty -w -n shell $'trunkline host main\t'
zpty -r -m shell seen '*maintenance*'
print -r -- "$seen"
