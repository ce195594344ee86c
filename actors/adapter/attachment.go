package adapter

// attachment is a file in an incoming message. The file itself stays at the vendor.
type attachment struct {
	ID        string `json:"id,omitempty"`
	URL       string `json:"url,omitempty"` // fetching it may need the vendor's credentials
	Name      string `json:"name,omitempty"`
	MediaType string `json:"mediaType,omitempty"`
	Voice     bool   `json:"voice,omitempty"` // a voice note
}
