// Package staff has what the handlers of the admin API share.
package staff
