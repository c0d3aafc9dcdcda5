[ -z "$doubt" ] || undecided "$doubt"
echo 'The bug does not show.'
verdict=0
