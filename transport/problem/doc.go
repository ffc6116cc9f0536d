// Package problem writes the error responses of all HTTP routes (RFC 9457), and reads and writes their JSON bodies.
//
// Begin with the table of codes in problem.go.
package problem
