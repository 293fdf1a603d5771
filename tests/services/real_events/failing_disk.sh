#!/bin/sh
# usage: failing_disk.sh FOLDER LINES LATER PROBE...   as root, in a mount namespace of its own
# Mounts an ext4 with an empty FOLDER/file, on a device that fails for every free block. The probe
# gets LINES, and then LATER after the device has been repaired and the page cache is gone.
set -eu
folder=$1 lines=$2 later=$3 image=$1.img
shift 3
truncate -s 4M "$image"
mkfs.ext4 -q -b 4096 -m 0 -N 16 -O ^has_journal,^resize_inode,^flex_bg "$image"
first_free=$(dumpe2fs "$image" 2>/dev/null | sed -n 's/^  Free blocks: \([0-9]*\)-[0-9]*$/\1/p')
mount -o loop,errors=continue "$image" "$folder"
touch "$folder/file"
sync -f "$folder"

resize() {
    truncate -s "$1" "$image"
    losetup --set-capacity "$(findmnt -no SOURCE --mountpoint "$folder")"
}

resize $((first_free * 4096))
echo "$lines" | "$@"
resize 4M
umount "$folder"
mount -o loop "$image" "$folder"
echo "$later" | "$@"
