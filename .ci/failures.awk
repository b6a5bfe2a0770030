# Shortens the log of a failed step to its failures.
#
# The log is split into sections: a failed test, a panic or timeout, a race report, the build errors of a package, or
# other output. A long section keeps its first and last lines; a panic keeps its first goroutine. Once the output
# exceeds the budget, a section keeps only a few lines, so that every failed test is still named.
BEGIN { budget = 200; begin(10, 20) }

function show(text) {
	print "    " (length(text) > 400 ? substr(text, 1, 400) "..." : text)
	shown++
}

function begin(first, last,    i) {
	if (shown > budget) { head = 2; tail = 0 }
	for (i = 1; i <= n; i++) {
		if (i <= head || i > n - tail) show(lines[i])
		else if (i == head + 1 && shown <= budget) show("    [" n - head - tail " more lines in the log]")
	}
	n = 0; head = first; tail = last; stacks = -1
}

/^(ok|\?) +\t/ && !/no tests to run/ || /^go: downloading / || /^(PASS|FAIL|=+)$/ { next }
/^ *--- FAIL/ { begin(12, 20) }
/^(# |FAIL\t)/ { begin(20, 5) }
/^WARNING: DATA RACE/ { begin(70, 0) }
/^(panic: |fatal error: |SIGQUIT)/ { begin(40, 0); stacks = /^panic: test timed out/ ? 1 : 0 }
stacks >= 0 && /^goroutine / { stacks++ }
stacks < 2 && NF { lines[++n] = $0 }
END { begin() }
