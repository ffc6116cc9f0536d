// Package auth finds out who a request comes from, and signs people in: by a name of their choice, a token of an identity provider,
// a header of a trusted proxy, or an invite link.
//
// Begin with Authenticator.Identify in identity.go.
package auth
