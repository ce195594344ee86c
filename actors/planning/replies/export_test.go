package replies

// IsPlainYes is the rule for the text of a reply that confirms.
var IsPlainYes = isPlainYes
