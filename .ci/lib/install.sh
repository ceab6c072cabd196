# shellcheck shell=bash
# The functions with which .ci/run installs the programs that the build and the tests need.

readonly CACHE="${XDG_CACHE_HOME:-$HOME/.cache}/submarine-cluster"
readonly JDK_VERSION=25 NODE_VERSION=26 POSTGRES_VERSION=18 MYSQL_VERSION=8.4 ACTIONLINT_VERSION=1.7 SHELLCHECK_VERSION=0.11
readonly LINTERS="$CACHE/actionlint-$ACTIONLINT_VERSION-shellcheck-$SHELLCHECK_VERSION"

install_what_is_missing() {
	local packages=()
	command -v mvn > /dev/null || packages+=(maven)
	command -v curl > /dev/null || packages+=(curl)
	command -v cc > /dev/null || packages+=(gcc libc6-dev)
	command -v openssl > /dev/null || packages+=(openssl)
	command -v ip > /dev/null || packages+=(iproute2)
	command -v promtool > /dev/null || packages+=(prometheus)
	command -v chromium > /dev/null || packages+=(chromium fonts-dejavu-core)
	command -v chromium-headless-shell > /dev/null || packages+=(chromium-headless-shell)
	command -v chromedriver > /dev/null || packages+=(chromium-driver)
	compgen -G '/usr/lib/*/faketime/libfaketime.so.1' > /dev/null || packages+=(faketime)
	compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || packages+=(postgresql)
	command -v mariadb-install-db > /dev/null || packages+=(mariadb-server)
	PATH="$PATH:/usr/sbin" command -v pgbouncer > /dev/null || packages+=(pgbouncer)
	if [ "${#packages[@]}" -gt 0 ]; then
		[ "$(id -u)" -eq 0 ] || fail "not installed: ${packages[*]}"
		export DEBIAN_FRONTEND=noninteractive
		apt-get update
		apt-get install --yes --no-install-recommends "${packages[@]}"
	fi
}

# install_from_conda_forge DIRECTORY PROGRAM PACKAGE...: installs the packages, unless the directory already contains the
# program. The name of the directory must contain the version, so that an older installation is never reused.
install_from_conda_forge() {
	if [ ! -x "$1/bin/$2" ] && command -v micromamba > /dev/null; then
		micromamba create --yes --quiet --prefix "$1" --channel conda-forge "${@:3}"
	fi
}

# Prints the major version of a program, or 0 if it is missing.
major_version() {
	{ "$1" --version 2> /dev/null || echo 0; } | sed -n '1s/^[^0-9]*\([0-9]*\).*/\1/p'
}

# Debian 12 has only older versions of the JDK, Maven and Node.js.
install_toolchain() {
	local jdk="$CACHE/openjdk-$JDK_VERSION" node="$CACHE/nodejs-$NODE_VERSION" maven
	if [ "$(major_version "${JAVA_HOME:+$JAVA_HOME/bin/}javac")" -lt "$JDK_VERSION" ]; then
		install_from_conda_forge "$jdk" javac "openjdk=$JDK_VERSION"
		[ -x "$jdk/bin/javac" ] || fail "not installed: JDK $JDK_VERSION, or micromamba to install it"
		export_variable JAVA_HOME "$jdk/lib/jvm"
	fi
	[ -z "${JAVA_HOME:-}" ] || prepend_to_path "$JAVA_HOME/bin"
	if [ "$(major_version node)" -lt "$NODE_VERSION" ]; then
		install_from_conda_forge "$node" node "nodejs=$NODE_VERSION"
		[ -x "$node/bin/node" ] || fail "not installed: Node.js $NODE_VERSION, or micromamba to install it"
		prepend_to_path "$node/bin"
	fi
	maven="$(.ci/maven)"
	[ "$maven/mvn" = "$(command -v mvn)" ] || prepend_to_path "$maven"
}

# Debian has no MySQL, and only one version of PostgreSQL. The tests start the servers that the two variables name.
install_databases() {
	local mysql="$CACHE/mysql-$MYSQL_VERSION" postgres="$CACHE/postgresql-$POSTGRES_VERSION"
	# Root runs PostgreSQL as the user "nobody", who cannot read root's home directory.
	[ "$(id -u)" -ne 0 ] || postgres="/var/cache/submarine-cluster/postgresql-$POSTGRES_VERSION"
	install_from_conda_forge "$mysql" mysqld "mysql-server=$MYSQL_VERSION"
	install_from_conda_forge "$postgres" postgres "postgresql=$POSTGRES_VERSION"
	[ ! -x "$mysql/bin/mysqld" ] || export_variable MYSQLD "$mysql/bin/mysqld"
	[ ! -x "$postgres/bin/postgres" ] || export_variable NEWEST_POSTGRES "$postgres/bin/postgres"
}

# In a GitHub workflow, the later steps of the job also receive the variable.
export_variable() {
	export "$1=$2"
	[ -z "${GITHUB_ENV:-}" ] || echo "$1=$2" >> "$GITHUB_ENV"
}

prepend_to_path() {
	PATH="$1:$PATH"
	[ -z "${GITHUB_PATH:-}" ] || echo "$1" >> "$GITHUB_PATH"
}

install_linters() {
	install_from_conda_forge "$LINTERS" actionlint "actionlint=$ACTIONLINT_VERSION" "shellcheck=$SHELLCHECK_VERSION"
}
