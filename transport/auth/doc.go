// Package auth signs people in, and finds out who a request comes from and which role they have.
// Begin reading at Authenticator, which lists the parts, and then at Identifier.Identify.
//
// The package uses these terms:
//   - A token is a signed user ID. Browsers send it in the session cookie, and programs as a bearer token.
//     It proves who somebody was when they signed in.
//   - The registry is people.Service. It says what a user is called now, and whether their sign-in still counts.
//   - An entry is the registry's record that a user owns a name. Each entry has a personal link, which signs its
//     owner in. An invite is such a link, too.
//   - A card code is twelve letters that a guest can type instead of opening their invite.
//   - To claim a name is to get an entry for it. Unless the setting keep_names is on, people only use a name.
//     That name is then their user ID, and anybody else may use it too.
//   - A name-only token has a name, but does not show that its holder ever had a right to it. It grants no role.
//     Identity.nameOnly says where such tokens come from. Somebody who only uses a name gets an ordinary token.
//   - A long name does not fit into a user ID. Its short form is the beginning that does.
//   - A known user is an ID that the board has seen before, with or without an entry.
//   - A program is a client that is not a browser, such as a bot.
//   - An anonymous visitor has a token with a generated ID, and no name yet.
//   - A newcomer is somebody who asks for a new identity.
//   - The sign-in quota limits how many identities one network gets in an hour.
//   - An unlimited address is exempt from such limits. Load tests run there.
package auth
