// Package spelling compares names that people may have mistyped.
package spelling

// WithinTypo reports whether two names differ by at most one wrong, missing or extra letter, or by two swapped ones.
func WithinTypo(a, b string) bool {
	if max(len(a)-len(b), len(b)-len(a)) > 1 {
		return false
	}
	return Distance(a, b) <= 1 || Transposed(a, b)
}

// Transposed reports whether swapping two adjacent bytes of a gives b.
func Transposed(a, b string) bool {
	for i := range min(len(a), len(b)) - 1 {
		if a[i] != b[i] {
			return a[:i]+a[i+1:i+2]+a[i:i+1]+a[i+2:] == b
		}
	}
	return false
}

// Distance returns the Levenshtein distance between a and b.
func Distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		corner := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := corner
			if a[i] != b[j] {
				change++
			}
			corner = row[j+1]
			row[j+1] = min(change, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
