# shellcheck shell=bash
# Runs in an emulated machine: executes each line of the serial console, and answers with "@@ EXIT-CODE".
dmesg -n 1
stty -echo -icanon < /dev/ttyS0
echo '@@ 0'
while IFS= read -r line; do
  bash -ec "$line" < /dev/null 2>&1
  printf '\n@@ %d\n' $?
done < /dev/ttyS0
