# Completion for harness in bash and zsh. `harness completion` prints this file.
# It calls the program named on the command line, so a checkout and an installed copy each offer their own names.
if [ -n "${ZSH_VERSION-}" ]; then
  _harness() {
    local IFS=$'\n'
    local -a found
    found=($("${words[1]/#\~/$HOME}" --complete "${(j: :)words[1,CURRENT]}" 2>/dev/null))
    if [ "${#found}" -gt 0 ]; then compadd -- "${found[@]}"; else _files; fi
  }
  whence compdef >/dev/null || { autoload -Uz compinit && compinit; }
  compdef _harness harness
else
  _harness() {
    local IFS=$'\n' line="${COMP_LINE:0:COMP_POINT}" word
    COMPREPLY=($("${COMP_WORDS[0]/#\~/$HOME}" --complete "$line" 2>/dev/null))
    # Bash replaces only what follows the last colon or equals sign.
    word="${line##*[[:space:]]}"
    COMPREPLY=("${COMPREPLY[@]#"${word%"${word##*[$COMP_WORDBREAKS]}"}"}")
  }
  complete -o default -F _harness harness
fi
