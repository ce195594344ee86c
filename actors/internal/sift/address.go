package sift

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Address returns a term for every spelling that an address.Search finds, given the address's key.
func Address(key string) Term {
	if at := strings.LastIndexByte(key, '@'); at >= 0 {
		return mailbox(key[:at], key[at+1:])
	}
	if strings.Trim(key, digits) == "" {
		return number(key)
	}
	return Text(key)
}

// quoting has the characters that JSON and RFC 5322 can add to a local part.
const quoting = `"\`

func mailbox(local, domain string) Term {
	local = local[strings.LastIndexFunc(local, func(r rune) bool { return r < ' ' })+1:]
	name := slices.DeleteFunc([]rune(local), func(r rune) bool { return strings.ContainsRune(quoting, r) })
	host := leadingHost([]byte(domain))
	return around("@", func(before, after []byte) bool { return endsWithName(before, name) && mayStartWithHost(after, host) })
}

// endsWithName compares the end of a text with a name in lower case.
func endsWithName(text []byte, name []rune) bool {
	for _, want := range slices.Backward(name) {
		text = bytes.TrimRight(text, quoting)
		r, size := utf8.DecodeLastRune(text)
		if unicode.ToLower(r) != want {
			return false
		}
		text = text[:len(text)-size]
	}
	return true
}

// mayStartWithHost compares only a host in ASCII, because IDNA maps and drops many other characters.
func mayStartWithHost(text, host []byte) bool {
	written := leadingHost(text)
	rest := text[len(written):]
	international := len(rest) > 0 && rest[0] >= utf8.RuneSelf
	return len(written) == 0 || international || bytes.HasPrefix(bytes.ToLower(written), host)
}

func leadingHost(text []byte) []byte {
	return text[:len(text)-len(bytes.TrimLeft(text, letters+digits+".-"))]
}

// number ignores all zeros, because spellings add them as prefixes for trunk calls and calls abroad.
func number(key string) Term {
	key = strings.ReplaceAll(key, "0", "")
	if key == "" {
		return Anything
	}
	return around(key[:1], func(_, after []byte) bool { return startsWithDigits(after, key[1:]) })
}

// startsWithDigits skips zeros, and everything that may separate the digits of a phone number.
func startsWithDigits(text []byte, want string) bool {
	i := 0
	for ; i < len(text) && want != ""; i++ {
		switch c := text[i]; {
		case c == want[0]:
			want = want[1:]
		case '1' <= c && c <= '9', c == '"', c == ':':
			return false
		case 'a' <= c && c <= 'z' && !endsWithAny(text[:i], `\`):
			return false
		}
	}
	return want == "" && !startsWithAny(text[i:], "123456789")
}
