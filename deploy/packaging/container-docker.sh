# A stand-in for the docker commands of the manual, on buildah. container-checks sources it, and sets $work.
# A container is a chroot on the caller's network, so -p does nothing.

docker() { "docker_$1" "${@:2}"; }

docker_build() {
	local mounts=(
		-v "$(go env GOROOT):/usr/local/go:ro"
		-v "$(go env GOMODCACHE):/go/pkg/mod"
		-v "$(go env GOCACHE):/root/.cache/go-build"
	)
	buildah bud --pull-never "${mounts[@]}" "$@"
}

# image_config prints a part of the configuration of the image placed, one value on a line.
image_config() { buildah inspect --type image placed | jq -r ".Docker.config$1"; } # JQ-PATH

docker_run() {
	local name=temporary-$RANDOM detach=false input=/dev/null options=() volumes=() entrypoint
	entrypoint=$(image_config '.Entrypoint[]')
	while [[ $1 = -* ]]; do
		case $1 in
		-d) detach=true ;;
		-i) input=/dev/stdin ;;
		--rm) ;;
		-p | --stop-timeout) shift ;;
		-e) options+=(--env "$2") && shift ;;
		-v) volumes+=("$2") && shift ;;
		--name) name=$2 && shift ;;
		--entrypoint) entrypoint=$2 && shift ;;
		*) echo "the stand-in for docker run lacks $1" >&2 && return 1 ;;
		esac
		shift
	done
	buildah from --pull-never --name "$name" "$1" >/dev/null || return
	shift
	if [ $# -eq 0 ]; then set -- "$(image_config '.Cmd[]')"; fi
	local volume
	for volume in "${volumes[@]}"; do
		options+=(-v "$(host_folder "$name" "$volume"):${volume#*:}")
		# Now and then, buildah mounts an empty folder for the image's VOLUME in place of the one that -v names.
		if image_config '.Volumes | keys[]' | grep -x "${volume#*:}" >/dev/null; then buildah config --volume "${volume#*:}-" "$name"; fi
	done
	printf '%s\n' --terminal=false "${options[@]}" >"$work/$name.options"
	if $detach; then
		in_container "$name" sh -c 'echo $$ >/tmp/pid && exec "$@"' - "$entrypoint" "$@" >"$work/$name.log" 2>&1 &
		echo $! >"$work/$name.job"
		return
	fi
	local code=0
	in_container "$name" "$entrypoint" "$@" <$input || code=$?
	docker_rm "$name"
	return $code
}

# host_folder prints the folder behind a -v option. As in Docker, a new volume begins as a copy of the image's folder.
host_folder() { # CONTAINER SOURCE:TARGET
	local folder=${2%%:*}
	if [[ $folder != /* ]]; then
		folder=$work/volume-$folder
		[ -d "$folder" ] || cp -a "$(buildah mount "$1")${2#*:}" "$folder"
	fi
	echo "$folder"
}

in_container() { # CONTAINER COMMAND...
	local options
	mapfile -t options <"$work/$1.options"
	buildah run "${options[@]}" "$1" -- "${@:2}"
}

docker_exec() { in_container "$@" </dev/null; }

docker_cp() { # CONTAINER:FILE FOLDER
	local file=${1#*:}
	docker_exec "${1%%:*}" tar -c -C "${file%/*}" "${file##*/}" | tar -x --no-same-owner -C "$2"
}

# Unlike Docker's, this stop fails unless the container exits with 0.
docker_stop() {
	kill -s "$(image_config .StopSignal)" "$(docker_exec "$1" cat /tmp/pid)"
	wait "$(<"$work/$1.job")"
}

docker_rm() { buildah rm "$1" >/dev/null; }
