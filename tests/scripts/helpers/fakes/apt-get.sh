#!/bin/bash
# apt-get: records its call. The first file of $FAKE/troubles/ is what it says, and fails with, instead of doing anything;
# then that file is gone. Like apt it reads its sources first, and changes nothing that is on hold ($FAKE/held). An
# installation puts dockerd in place, of the version that is asked for or $FAKE/newest, and starts it; and the client that its
# package has, unless there is one.
declare -A keys=()
unsigned=
{ printf 'apt-get'; printf ' %q' "$@"; echo; } >>"$FAKE/calls"
for trouble in "$FAKE"/troubles/*; do
  [[ -e $trouble ]] || break
  cat "$trouble"
  rm "$trouble"
  exit 100
done
[[ ! -e $FAKE/fail-apt-get ]] || { cat "$FAKE/fail-apt-get"; exit 100; }

# Address, release and key of each source that is on.
sources() {
  cd "$FAKE/etc/apt" || exit
  sed -nE 's/^deb (\[.*signed-by=([^] ]+)\] )?([^ ]+) ([^ ]+) .*/\3 \4 \2/p' sources.list sources.list.d/*.list
  awk 'BEGIN { RS = ""; FS = ": |\n" } {
    split("", field)
    for (i = 1; i < NF; i += 2) field[$i] = $(i + 1)
    if (field["Enabled"] != "no") print field["URIs"], field["Suites"], field["Signed-By"]
  }' sources.list.d/*.sources
}
while read -r address release key; do
  name="$address $release"
  if [[ ${keys[$name]-$key} != "$key" ]]; then
    echo "E: Conflicting values set for option Signed-By regarding source $name: $key != ${keys[$name]}"
    echo "E: The list of sources could not be read."
    exit 100
  fi
  keys[$name]=$key
  # The files that curl fetches are missing, too.
  [[ $* != *" update"* || -z $key || -e $key || $key == */docker.asc ]] || unsigned=$name
done < <(sources 2>/dev/null)
if [[ $unsigned ]]; then
  echo "W: Failed to fetch ${unsigned/ //dists/}/InRelease  The following signatures were invalid: EXPKEYSIG 7EA0A9C3F273FCD8"
  echo "E: The repository '$unsigned InRelease' is not signed."
  exit 100
fi

[[ $* == *" install "* ]] || exit 0
for package in "$@"; do
  grep -qsxF -- "${package%%=*}" "$FAKE/held" || continue
  [[ $* == *--allow-change-held-packages* ]] || { echo "E: Held packages were changed and -y was used"; exit 100; }
  sed -i "/^${package%%=*}\$/d" "$FAKE/held"
done
program() {
  printf '#!/bin/bash\n%s\n' "$2" >"$FAKE/bin/$1"
  chmod +x "$FAKE/bin/$1"
}
for package in "$@"; do
  case $package in
    docker-ce | docker.io) version=$(<"$FAKE/newest") ;;
    docker-ce=*) version=${package#docker-ce=*:} && version=${version%%[~-]*} ;;
    docker-ce-cli* | docker-cli)
      [[ -e $FAKE/bin/docker ]] || program docker "cat $FAKE/out-docker 2>/dev/null"
      continue
      ;;
    *) continue ;;
  esac
  program dockerd "echo Docker version $version, build 0"
  : >"$FAKE/active"
  printf x >>"$FAKE/starts"
  [[ $package != docker.io || -e $FAKE/packages/docker-cli ]] || program docker "cat $FAKE/out-docker 2>/dev/null"
done
