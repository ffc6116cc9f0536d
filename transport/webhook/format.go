package webhook

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
)

// This file writes a message in the form of each service.

// lineUnitsMax is how many UTF-16 units the arguments of one line may have together. Longer ones are cut.
// Discord allows 2000 characters in a message, and Slack 3000 in a block.
const lineUnitsMax = 250

const (
	// userAgent has the project's URL and a version, in the form that Discord requires.
	userAgent = "(https://github.com/placed-board/placed, 1)"
	// discordSuppressEmbeds is the flag of a message whose links get no previews.
	discordSuppressEmbeds = 1 << 2
)

type object = map[string]any

// encode returns the headers and the body of one attempt to send a message.
func (r *Receiver) encode(m *message) (http.Header, []byte, error) {
	header := http.Header{"Content-Type": {"application/json"}, "User-Agent": {"placed " + userAgent}}
	var payload any = m
	switch r.service {
	case serviceDiscord:
		header.Set("User-Agent", "DiscordBot "+userAgent)
		payload = forDiscord(m)
	case serviceSlack:
		payload = forSlack(m)
	}
	body, err := json.Marshal(payload)
	if r.service == serviceJSON {
		timestamp := strconv.FormatInt(time.Now().Unix(), 10)
		header.Set("Webhook-Id", m.id)
		header.Set("Webhook-Timestamp", timestamp)
		header.Set("Webhook-Signature", sign(r.key, m.id, timestamp, body))
	}
	if password, ok := r.url.User.Password(); ok {
		credentials := r.url.User.Username() + ":" + password
		header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(credentials)))
	}
	return header, body, err
}

// sign returns a signature of Standard Webhooks.
func sign(key []byte, id, timestamp string, body []byte) string {
	mac := hmac.New(sha256.New, key)
	fmt.Fprintf(mac, "%s.%s.%s", id, timestamp, body)
	return "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// forDiscord puts each untrusted text into a code span, in which Discord shows no markup, mention or link.
func forDiscord(m *message) object {
	codeSpan := func(text string) string { return "`" + strings.ReplaceAll(text, "`", "'") + "`" }
	var lines []string
	for _, l := range m.lines {
		lines = append(lines, l.render(codeSpan))
	}
	if m.label != "" {
		lines = append(lines, m.label+": <"+m.Data.URL+">")
	}
	return object{
		"content":          strings.Join(lines, "\n"),
		"allowed_mentions": object{"parse": []string{}},
		"flags":            discordSuppressEmbeds,
	}
}

var (
	slackEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")
	// linkPart matches the marks by which Slack finds links in text: the colon of a scheme, and a dot in a host's name.
	linkPart = regexp.MustCompile(`:/|\.[\pL\pN]`)
)

// forSlack uses blocks of plain text, which have no markup or mentions.
// Slack may still find links in them, so a thin space breaks each one.
func forSlack(m *message) object {
	const hairSpace = "\u200a"
	breakLink := func(part string) string { return part[:1] + hairSpace + part[1:] }
	quote := func(text string) string {
		text = linkPart.ReplaceAllStringFunc(text, breakLink)
		return "“" + slackEscaper.Replace(text) + "”"
	}
	var blocks []object
	for _, l := range m.lines {
		text := object{"type": "plain_text", "text": l.render(quote), "emoji": false}
		blocks = append(blocks, object{"type": "section", "text": text})
	}
	if m.label != "" {
		link := "<" + slackEscaper.Replace(m.Data.URL) + "|" + m.label + ">"
		text := object{"type": "mrkdwn", "text": link, "verbatim": true}
		blocks = append(blocks, object{"type": "section", "text": text})
	}
	return object{
		"text":         m.lines[0].render(quote), // shown in notifications
		"mrkdwn":       false,
		"blocks":       blocks,
		"unfurl_links": false,
		"unfurl_media": false,
	}
}

// render returns the line, with each string cleaned, cut and quoted.
func (l line) render(quote func(string) string) string {
	args, room := slices.Clone(l.args), lineUnitsMax
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			text, room = cut(oneLine(text), room)
			args[i] = quote(cmp.Or(text, "-")) // an empty code span would not close
		}
	}
	return fmt.Sprintf(l.format, args...)
}

// oneLine replaces line breaks, control characters and changes of the writing direction by single spaces.
func oneLine(text string) string {
	isGap := func(r rune) bool { return unicode.In(r, unicode.White_Space, unicode.Cc, unicode.Bidi_Control) }
	return strings.Join(strings.FieldsFunc(text, isGap), " ")
}

// cut shortens a text to room UTF-16 units and an ellipsis. It also returns the room that is left.
func cut(text string, room int) (string, int) {
	for i, r := range text {
		room -= utf16.RuneLen(r)
		if room < 0 {
			return text[:i] + "…", 0
		}
	}
	return text, room
}
