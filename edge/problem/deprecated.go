package problem

// TooManyOfUser is the code with which earlier releases rejected a user who had too many connections.
//
// Deprecated: The server no longer returns this code. Use it only to recognize responses from older nodes.
const TooManyOfUser = "too_many_connections_of_user"
