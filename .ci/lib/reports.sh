# shellcheck shell=bash
# The functions with which .ci/run counts the tests, and verifies that the tests which can be skipped have run.

readonly TESTED_DATABASES=submarine-cluster-autoconfigure/target/tested-databases.txt

# Counts one kind of element in the test reports of a module. The totals in the reports cannot be used, because Surefire
# writes zeros for a parameterized class.
reported() {
	find "$1/target/surefire-reports" -name 'TEST-*.xml' -exec cat {} + | grep -c -E "^ +<$2[ />]" || true
}

# require_reports SOURCE...: fails unless each of these test classes has a report, because Maven does not fail if a
# selection matches no test.
require_reports() {
	local source class
	for source in "$@"; do
		class="$(basename "${source%.*}")"
		compgen -G "${source%%/src/test/*}/target/surefire-reports/TEST-*.${class}[-.\$]*" > /dev/null ||
			grep -q "abstract class $class" "$source" || fail "$source did not run"
	done
}

# Prints the numbers of tests. A module whose tests were all skipped is not green.
count_tests() {
	local module tests bad skipped passed=0 failed=0 left_out=0
	while read -r module; do
		[ -d "$module/target/surefire-reports" ] || continue
		tests="$(reported "$module" testcase)"
		bad="$(($(reported "$module" error) + $(reported "$module" failure)))"
		skipped="$(reported "$module" skipped)"
		[ "$((tests - skipped))" -gt 0 ] || fail "$module ran no test"
		echo "$module: $((tests - bad - skipped)) passed, $bad failed, $skipped skipped"
		passed="$((passed + tests - bad - skipped))"
		failed="$((failed + bad))"
		left_out="$((left_out + skipped))"
	done < <(test_sources | modules)
	[ "$failed" -eq 0 ] || fail "$failed tests failed"
	echo "total: $passed passed, $failed failed, $left_out skipped"
}

# require_database NAME TEST...: fails unless each test class has used a server whose name and version start with NAME.
require_database() {
	local test
	for test in "${@:2}"; do
		grep -q -F "$test: $1" "$TESTED_DATABASES" || fail "$test did not run with '$1'"
	done
}

# The SQL tests are skipped if they do not find a database, which must not go unnoticed.
check_tested_databases() {
	local tests=(JdbcLogStoreTests JdbcSessionSupportTests) debian
	sort -u "$TESTED_DATABASES"
	debian="$(find /usr/lib/postgresql -mindepth 1 -maxdepth 1 -printf '%f\n' | sort -n | tail -n 1)"
	require_database "PostgreSQL $debian." "${tests[@]}" PostgresTests
	require_database MariaDB "${tests[@]}"
	if command -v micromamba > /dev/null; then
		require_database "PostgreSQL $POSTGRES_VERSION." "${tests[@]}" PostgresTests
		require_database "MySQL $MYSQL_VERSION." "${tests[@]}"
	else
		echo "WARNING: PostgreSQL $POSTGRES_VERSION and MySQL $MYSQL_VERSION were tested only if they are listed above," \
			"because micromamba is not installed."
	fi
}

# require_complete CLASS...: fails if one of these test classes has skipped a test that does not belong to the long form.
require_complete() {
	local class reports
	for class in "$@"; do
		mapfile -t reports < <(find . -path "*/target/surefire-reports/TEST-*.$class.xml")
		grep -q '<testcase ' /dev/null "${reports[@]}" || fail "$class did not run"
		awk '/<skipped/ && !/long-faults/ { exit 1 }' "${reports[@]}" || fail "$class was skipped"
	done
}

# Test classes run in parallel, so their times add up to more than the duration of the build.
print_slowest_tests() {
	find . -path '*/target/surefire-reports/TEST-*.xml' -not -path './benchmarks/*' -exec grep -h -m 1 '<testsuite ' {} + |
		sed -n 's/.* name="\([^"]*\)".* time="\([0-9]*\).*/\2 \1/p' | sort -rn |
		awk 'NR <= 20 { printf "%5d s  %s\n", $1, $2 }'
}

check_spring_boot_versions() {
	local class
	for class in SpringBootVersionTests PrivateMembersTests; do
		[ "$(compgen -G "src/test-ecosystem/spring-boot/target/surefire-reports/TEST-*.$class-*.xml" | wc -l)" -eq 2 ] ||
			fail "$class did not run with exactly two Spring Boot versions"
	done
}
