# Part of ./heartwood: runs Maven behind the proxies of https_proxy and http_proxy, which Maven itself ignores.
#
# Maven gets them in a temporary copy of its global settings. That copy only names the variables with a proxy's user and
# password, so neither is in a file or on a command line.
# shellcheck shell=bash

# run_maven MAVEN_HOME ARGUMENT...: like exec, it ends the shell that calls it.
run_maven() {
  global=$(xml_in "$1/conf/settings.xml")
  settings=$(xml_in "${HOME:-}/.m2/settings.xml")$global
  shift
  proxies=
  if ! has_own_proxy; then
    add_proxy https "${https_proxy:-${HTTPS_PROXY:-}}"
    add_proxy http "${http_proxy:-${HTTP_PROXY:-}}"
  fi
  [ -n "$proxies" ] || exec mvn "$@"

  copy=$(mktemp) || exit
  trap 'rm -f "$copy"' EXIT
  with_proxies "$global" >"$copy"
  output=$(mvn --global-settings "$copy" "$@" 2>&1) && exit
  if [[ $output == *"Could not transfer"* ]]; then
    output+=$'\n'"Maven has used the proxy of https_proxy or http_proxy, except for the hosts in no_proxy."
    # The variables may be meant for other programs, and a mirror often works only without the proxy.
    echo "a download has failed: trying again without the proxy…"
    mvn "$@" && exit
    output="The first attempt had failed like this:"$'\n'$output
  fi
  printf '%s\n' "$output"
  exit 1
}

# A file without its comments, which have examples of proxies and mirrors.
xml_in() {
  local text rest
  [ -r "$1" ] || return 0
  text=$(<"$1")
  while [[ $text == *"<!--"*"-->"* ]]; do
    rest=${text#*"<!--"}
    text=${text%%"<!--"*}${rest#*"-->"}
  done
  printf '%s' "$text"
}

# Whether the user has given Maven a proxy, or settings in another file.
has_own_proxy() {
  local named=' (-s|-gs|--settings|--global-settings)'
  [[ $settings == *"<proxy>"* || " ${MAVEN_ARGS:-} ${MAVEN_CONFIG:-}" =~ $named ]]
}

# add_proxy PROTOCOL URL: appends to proxies. No message shows the URL, because it may have a password.
add_proxy() {
  local form='^(http://)?(([^:]*)(:(.*))?@)?([A-Za-z0-9._-]+|\[[0-9A-Fa-f:]+\])(:([0-9]+))?/?$' user password
  [ -n "$2" ] || return 0
  if [[ ($2 == *://* && $2 != http://*) || ! $2 =~ $form ]]; then
    echo "$1_proxy is ignored, because Maven needs the form http://[USER:PASSWORD@]HOST[:PORT]."
    return 0
  fi
  user=${BASH_REMATCH[3]} password=${BASH_REMATCH[5]}
  proxies+="<proxy><id>$1_proxy</id><protocol>$1</protocol><host>${BASH_REMATCH[6]}</host><port>${BASH_REMATCH[8]:-80}</port>"
  if [ -n "$user" ]; then
    export "PROXY_USER_$1=$(decoded "$user")" "PROXY_PASSWORD_$1=$(decoded "$password")"
    proxies+="<username>\${env.PROXY_USER_$1}</username><password>\${env.PROXY_PASSWORD_$1}</password>"
  fi
  proxies+="<nonProxyHosts>$(direct_hosts)</nonProxyHosts></proxy>"
}

decoded() {
  printf '%b' "$(printf '%s\n' "$1" | sed -E 's/\\/\\\\/g; s/%([0-9A-Fa-f]{2})/\\x\1/g')"
}

# no_proxy as Maven's patterns. A name includes its subdomains and all ports.
direct_hosts() {
  local hosts=${no_proxy:-${NO_PROXY:-}} entries entry
  local network='^([0-9]+\.[0-9]+\.[0-9]+\.[0-9]+)/([0-9]|[12][0-9]|3[0-2])$' name='^(\*?\.)?([A-Za-z0-9._*-]+)(:[0-9]+)?$'
  IFS=$', \t\n' read -r -d '' -a entries <<<"$hosts" || true
  for entry in ${entries[@]+"${entries[@]}"}; do
    if [[ $entry =~ $network ]]; then
      addresses_in "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
    elif [[ $entry =~ $name ]]; then
      printf '%s|*.%s|' "${BASH_REMATCH[2]}" "${BASH_REMATCH[2]}"
    fi
  done
}

# addresses_in ADDRESS BITS: Maven has only wildcards, so 172.16.0.0/12 becomes 172.16.* to 172.31.*.
addresses_in() {
  local octets bits=$2 prefix='' suffix='.*' at=0 count octet
  IFS=. read -r -a octets <<<"$1"
  while [ "$bits" -gt 8 ]; do
    prefix+=${octets[at]}.
    at=$((at + 1)) bits=$((bits - 8))
  done
  [ "$at" -lt 3 ] || suffix=
  count=$((1 << (8 - bits)))
  for ((octet = 0; octet < count; octet++)); do
    printf '%s|' "$prefix$((10#${octets[at]} / count * count + octet))$suffix"
  done
}

# Settings that have no proxy, with those in proxies. Maven refuses a second list, even after an empty one.
with_proxies() {
  local text=$1 empty='<proxies */>|<proxies>[[:space:]]*</proxies>'
  [[ $text == *"</settings>"* ]] || text='<settings></settings>'
  [[ ! $text =~ $empty ]] || text=${text%%"${BASH_REMATCH[0]}"*}${text#*"${BASH_REMATCH[0]}"}
  printf '%s<proxies>%s</proxies></settings>\n' "${text%"</settings>"*}" "$proxies"
}
