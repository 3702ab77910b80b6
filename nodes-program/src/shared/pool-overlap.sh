# shellcheck shell=bash
# For bootstrap.sh: checks that the address pools of overlay networks do not overlap a network that this host has a route to,
# especially its VPC. The check runs on the host, because only the hosts know the range of a region's default VPC.
. shared/lib.sh

ROUTES=${ROUTES:-/proc/net/route}
# The overlap check ignores routes to these ranges. DigitalOcean adds them for VPC peering, whatever ranges the peered VPCs
# actually use.
PEERED='10.0.0.0/8 172.16.0.0/12 192.168.0.0/16'

# refuse_overlapping_pools POOLS: fails if one of these space-separated IPv4 ranges overlaps a route.
refuse_overlapping_pools() {
  local pool device destination mask
  while read -r device destination _ _ _ _ _ mask _; do
    # Skips the default route, which matches every address, and Docker's bridges, for which Docker itself avoids overlaps.
    [[ $destination =~ ^[0-9A-F]{8}$ && $mask != 00000000 && ! $device =~ ^(docker|br-) ]] || continue
    destination=$(little_endian "$destination") mask=$(little_endian "$mask")
    [[ " $PEERED " != *" $(dotted "$destination")/$(prefix_of "$mask") "* ]] || continue
    for pool in $1; do
      ! overlaps "$pool" "$destination" "$mask" ||
        fail "the address pool $pool overlaps $(dotted "$destination")/$(prefix_of "$mask"), which this host reaches through $device: containers could not reach that network. Set swarm.addressPools to other ranges"
    done
  done <"$ROUTES"
}

# /proc/net/route lists addresses in hexadecimal, in little-endian byte order.
little_endian() { echo $((16#${1:6:2}${1:4:2}${1:2:2}${1:0:2})); }
dotted() { echo "$(($1 >> 24 & 255)).$(($1 >> 16 & 255)).$(($1 >> 8 & 255)).$(($1 & 255))"; }

# prefix_of MASK: prints the prefix length of a network mask that is given as an integer.
prefix_of() {
  local mask=$1 bits=0
  while ((mask & 1 << 31)); do mask=$((mask << 1 & 0xffffffff)) bits=$((bits + 1)); done
  echo "$bits"
}

# overlaps CIDR ADDRESS MASK: succeeds if the two ranges overlap, which means that the larger range contains the smaller.
overlaps() {
  local word address mask
  IFS=./ read -ra word <<<"$1"
  address=$((word[0] << 24 | word[1] << 16 | word[2] << 8 | word[3]))
  mask=$((0xffffffff << (32 - word[4]) & 0xffffffff))
  ((((address ^ $2) & mask & $3) == 0))
}
