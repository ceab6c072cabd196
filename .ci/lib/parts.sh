# shellcheck shell=bash
# The functions with which .ci/run divides the slow checks into the parts that .ci/parts.txt defines.

test_sources() {
	git ls-files --cached --others --exclude-standard '*/src/test/*Tests.java' '*/src/test/*Tests.kt' ':!benchmarks'
}

# Prints the modules of the test sources in its input.
modules() { sed 's|/src/test/.*||' | sort -u; }

# Prints the parts that take turns.
rotating_parts() {
	awk '/^[a-z]/ && $1 != "always" && $1 != "quick" && !seen[$1]++ { print $1 }' .ci/parts.txt
}

# Prints the part whose turn it is at the current commit.
part_of_commit() {
	local parts
	mapfile -t parts < <(rotating_parts)
	echo "${parts[$((16#$(git rev-parse HEAD | cut -c 1-8) % ${#parts[@]}))]}"
}

# Prints each test source after the name of its part. It fails if a test is in no part, and would therefore never run, or
# if a line selects nothing, which happens when a test is renamed.
assign_tests() {
	test_sources | awk '
		NR == FNR { if (/^[a-z]/ && NF > 1) { part[++lines] = $1; pattern[lines] = $2 }; next }
		{
			for (i = 1; i <= lines && $0 !~ pattern[i]; i++);
			if (i > lines) { print "FAILED: no line of .ci/parts.txt selects " $0 > "/dev/stderr"; wrong = 1 }
			else { used[i] = 1; print part[i], $0 }
		}
		END {
			for (i = 1; i <= lines; i++)
				if (!used[i]) { print "FAILED: " pattern[i] " in .ci/parts.txt selects no test" > "/dev/stderr"; wrong = 1 }
			exit wrong
		}' .ci/parts.txt -
}

# tests_of PART...: prints the test sources of these parts.
tests_of() {
	assign_tests | awk -v parts=" $* " 'index(parts, " " $1 " ") { print $2 }'
}
