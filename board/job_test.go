package board

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/placed-board/placed/test/kit/testjson"
)

// A job with several users can be compared with == and survives a JSON round trip. A program that ignores the field
// users reverts less, not more.
func TestJobOfSeveralUsers(t *testing.T) {
	users := []UserID{"ann", "bob, the second", `"cyd"\`, "дан"}
	job := Job{ID: "1", User: users[0], Users: NewUserList(users...)}
	b := testjson.Encode(t, job)
	var back Job
	if err := json.Unmarshal(b, &back); err != nil || back != job || !slices.Equal(back.Users.Users(), users) {
		t.Errorf("%s decodes to %+v, %v", b, back, err)
	}
	var older struct {
		User UserID `json:"user"`
	}
	if err := json.Unmarshal(b, &older); err != nil || older.User != "ann" {
		t.Errorf("an older program reads user %q, %v", older.User, err)
	}
}

func TestUserListInJSON(t *testing.T) {
	for text, want := range map[string]UserList{`[]`: "", `null`: "", `["ann"]`: NewUserList("ann"), `["ann","bob"]`: NewUserList("ann", "bob")} {
		got := NewUserList("somebody")
		if err := json.Unmarshal([]byte(text), &got); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", text, got, err, want)
		}
	}
	for _, text := range []string{`"ann"`, `[1]`, `["ann\nbob"]`} {
		var got UserList
		if err := json.Unmarshal([]byte(text), &got); err == nil {
			t.Errorf("%s decodes to %q, want an error", text, got)
		}
	}
	if b, err := json.Marshal(UserList("")); string(b) != "[]" || err != nil {
		t.Errorf("the empty list encodes to %s, %v; want []", b, err)
	}
	if got := UserList("").Users(); got != nil {
		t.Errorf("the empty list has users %q, want nil", got)
	}
}
