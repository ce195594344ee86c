package problem

// TooManyOfUser is the code with which earlier releases rejected a user who had too many connections.
//
// Deprecated: The server no longer returns this code. Use it only to recognize responses from older nodes.
const TooManyOfUser = "too_many_connections_of_user"

// retired describes the codes that the server no longer returns. [Lookup] knows them, but [Kinds] omits them.
var retired = map[string]Kind{
	TooManyOfUser: {Code: TooManyOfUser, Status: 429, Title: "Too many connections from this user"},
}
