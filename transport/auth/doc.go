// Package auth signs people in, and finds out who a request comes from and which role they have. People sign in by a name of their choice
// (names.go), a personal link (links.go), an account at a provider (accounts.go), or a JWT or proxy header (external.go).
//
// A token has the user's ID, and proves who somebody was when they signed in. The registry of names says what the user is called now, and whether
// the sign-in still counts. It has one entry for each owned name.
// Begin with Identify in identity.go.
package auth
