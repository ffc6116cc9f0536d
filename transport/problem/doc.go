// Package problem writes the error responses of all HTTP routes (RFC 9457).
//
// Begin with the table of codes in problem.go.
package problem
