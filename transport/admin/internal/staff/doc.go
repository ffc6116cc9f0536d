// Package staff has what the handlers of the admin API share. It reads who makes a change and why, translates between
// names and user IDs, and admits one uploaded picture at a time.
//
// The staff are the operators, hosts and moderators. The registry is package people's record of names, links and roles.
// An entry of the registry is an invite or a claimed name.
//
// Names and IDs overlap:
//   - A user's ID is a generated text, or their first name. So a text can be both, and an ID can be a former name.
//   - Answers show a name in the place of the ID, with the type board.UserID. Name.Short cuts a long name to fit.
//   - The page shows an anonymous user as "anon" and the first four characters of the ID's random part: "anon xk67".
//     That is their abbreviation. Several users can share one.
//
// Begin with ReadChange in requests.go.
package staff
