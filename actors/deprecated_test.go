package actors_test

import "github.com/wedsync/wedsync/actors"

// The deprecated aliases must stay assignable to the fields of a Preview.
var _ = actors.Preview{Request: &actors.PreviewRequest{}, Mail: &actors.PreviewMail{}}
