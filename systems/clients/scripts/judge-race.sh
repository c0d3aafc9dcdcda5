# judge_race runs the program that race_program prints. RUNS is how often it tries the race.
origin=$PWD
judge_race() {
  command -v node >/dev/null || undecided 'a race needs node.'
  race_program | (cd "$origin" && DIR=$dir WAIT=$WAIT exec node --input-type=module - $((PORT)) "$RUNS")
  case $? in
    0) ;;
    42) found 'the claimed guarantee does not allow that result.' ;;
    *) check_running; undecided 'the race did not finish.' ;;
  esac
}
