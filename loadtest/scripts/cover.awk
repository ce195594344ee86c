# Prints the coverage of each package in a profile and the total, and fails if the total is below the variable "least".
# A line of the profile is "package/file.go:begin,end statements count". Test binaries and their child processes write
# separate counters, so a block can have several lines. It is covered if any of them ran it.
NR > 1 { statements[$1] = $2; runs[$1] += $3 }
END {
	for (block in statements) {
		package = block
		sub("/[^/]*$", "", package)
		all[package] += statements[block]
		ran[package] += runs[block] ? statements[block] : 0
	}
	for (package in all) {
		printf "%5.1f %%  %s\n", 100 * ran[package] / all[package], package | "sort -k3"
		total += all[package]
		covered += ran[package]
	}
	close("sort -k3")
	printf "total statement coverage: %.1f %%\n", 100 * covered / total
	if (100 * covered / total < least) {
		print "make: coverage is below " least " % (COVERMIN)" >"/dev/stderr"
		exit 1
	}
}
