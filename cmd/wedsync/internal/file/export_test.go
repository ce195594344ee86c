package file

// ActsFor exports actsFor.
var ActsFor = actsFor
