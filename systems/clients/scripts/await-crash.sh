# A crash may follow the last reply. A server that is writing its crash report still has a process, so send a request.
sleep 1
for node in $nodes; do [ ! -e "$dir/$node.pid" ] || retry is_ready "$node" || undecided "$node does not answer."; done
check_running
