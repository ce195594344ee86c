package adapter

// LocalizeAlert exposes localizeAlert to the tests.
var LocalizeAlert = localizeAlert
