// Package cputime reads how much processor time this process has used. Begin with Used.
package cputime
