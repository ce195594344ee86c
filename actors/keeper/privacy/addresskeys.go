package privacy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"github.com/wedsync/wedsync/actors/event/address"
)

// A tombstone has only a hash, so no text can be searched for its address. Instead, these patterns find whatever may be an address.
var (
	mailboxPattern = regexp.MustCompile(`[\pL\pN][\pL\pN\pM.!#$%&'*+^_~-]*@[\pL\pN\pM.-]*[\pL\pN]`)
	numberPattern  = regexp.MustCompile(`[0-9](?:[\pZ\p{Pd}()./]{0,4}[0-9])+`)
	digitsPattern  = regexp.MustCompile(`[0-9]+`)
)

// maxNumberDigits is the length of the longest phone number with 00 and a trunk prefix.
const maxNumberDigits = 18

// addressKeysIn returns the key of everything in JSON that may be an address.
func addressKeysIn(data []byte) (keys []string) {
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	for {
		token, err := d.Token()
		if err != nil {
			return keys
		}
		text := fmt.Sprint(token)
		if key := address.Key(text); key != "" {
			keys = append(keys, key)
		}
		for _, mailbox := range mailboxPattern.FindAllString(text, -1) {
			keys = append(keys, address.Key(mailbox))
		}
		for _, number := range numberPattern.FindAllString(text, -1) {
			keys = append(keys, numbersOf(digitsPattern.FindAllString(number, -1))...)
		}
	}
}

// numbersOf returns each run of adjacent groups of digits, because a phone number may stand next to a time or another number.
func numbersOf(groups []string) (numbers []string) {
	for first := range groups {
		digits := ""
		for _, group := range groups[first:] {
			digits += group
			if len(digits) > maxNumberDigits {
				break
			}
			numbers = append(numbers, strings.TrimPrefix(digits, "00"))
		}
	}
	return numbers
}
