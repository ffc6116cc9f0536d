package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// Join exchanges the lists of members with the node at a gossip address, once.
func (c *Cluster) Join(address string) error {
	if _, err := c.list.Join([]string{address}); err != nil {
		return joinError(address, err)
	}
	return nil
}

// rejoinLoop keeps trying to reach nodes that should be members but are not, for example after a network failure or while all nodes start.
func (c *Cluster) rejoinLoop() {
	for c.sleep(c.config.RejoinEvery) {
		err := c.joinMissing(c.ctx)
		if !c.isLockedOut(err) {
			c.lockedOut.Store(false)
		}
		if isIncompatible(err) {
			c.reportOutsider("gossip", err)
		}
	}
}

// joinMissing tries to join every missing address at the same time, because some may not answer at all. It returns the errors, except for
// members that have left gracefully.
func (c *Cluster) joinMissing(ctx context.Context) error {
	addresses, errs := c.missingAddresses(ctx)
	addresses = addresses[:min(len(addresses), joinMax+knownAddressesMax)]
	failed := make([]error, len(addresses))
	var all sync.WaitGroup
	if ctx.Err() != nil || c.ctx.Err() != nil {
		return errors.Join(errs...)
	}
	for i, address := range addresses {
		all.Go(func() {
			if err := c.Join(address); isIncompatible(err) || !c.leftGracefully(address) {
				failed[i] = err
			}
		})
	}
	all.Wait()
	errs = append(errs, slices.DeleteFunc(failed, func(err error) bool { return err == nil })...)
	c.metrics.unreachable.Set(float64(len(errs)))
	switch {
	case len(errs) == 0:
		c.joinLog.loggedAt.Store(0) // log the next failure at once
	case c.joinLog.allow():
		c.config.Logger.Warn("some nodes to join did not answer; will keep trying",
			"members", len(c.View().Members), "error", errors.Join(errs...))
	}
	return errors.Join(errs...)
}

// missingAddresses returns the gossip addresses that should have a member but do not: those in Config.Join, and those of dead members.
// errs has the failed DNS lookups.
func (c *Cluster) missingAddresses(ctx context.Context) (addresses []string, errs []error) {
	present := map[string]bool{}
	for _, m := range c.View().Members {
		present[m.Gossip] = true
	}
	present[c.gossip] = true
	add := func(address string) {
		if !present[address] {
			present[address] = true
			addresses = append(addresses, address)
		}
	}
	for _, name := range c.config.Join {
		found, err := c.lookUp(ctx, name)
		if err != nil {
			errs = append(errs, err)
		}
		for _, address := range found {
			add(address)
		}
	}
	for _, address := range c.addressesToRetry(time.Now()) {
		add(address)
	}
	return addresses, errs
}

// addressRecord says what became of the last member at a gossip address.
type addressRecord struct {
	removedAt time.Time // when the member died or left; zero while it is alive
	left      bool      // it announced its departure
}

// addressesToRetry returns the addresses of members, and of those that died within retryDeadFor. A dead member may only be disconnected, and may have
// forgotten this node's address. The caller skips the members that are in the view.
func (c *Cluster) addressesToRetry(now time.Time) (addresses []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for address, s := range c.knownAddresses {
		switch {
		case s.left:
		case !s.removedAt.IsZero() && now.Sub(s.removedAt) > retryDeadFor:
			delete(c.knownAddresses, address)
		default:
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// leftGracefully reports whether the last member at a gossip address announced its departure.
func (c *Cluster) leftGracefully(address string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.knownAddresses[address].left
}

// rememberAddress records a member at a gossip address. If there are too many, it forgets the one that has been gone longest. The caller holds mu.
func (c *Cluster) rememberAddress(address string) {
	if _, known := c.knownAddresses[address]; !known && len(c.knownAddresses) >= knownAddressesMax {
		oldest := ""
		for a, s := range c.knownAddresses {
			if !s.removedAt.IsZero() && (oldest == "" || s.removedAt.Before(c.knownAddresses[oldest].removedAt)) {
				oldest = a
			}
		}
		if oldest == "" {
			return
		}
		delete(c.knownAddresses, oldest)
	}
	c.knownAddresses[address] = addressRecord{}
}

// lookUp returns every host:port that a host:port stands for.
func (c *Cluster) lookUp(ctx context.Context, name string) ([]string, error) {
	host, port, err := net.SplitHostPort(name)
	if err != nil {
		return nil, fmt.Errorf("cluster: join %s: %w", name, err)
	}
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	var resolver Resolver = net.DefaultResolver
	if c.config.Resolver != nil {
		resolver = c.config.Resolver
	}
	found, err := resolver.LookupHost(ctx, host)
	if err != nil {
		return nil, fmt.Errorf("cluster: join %s: %w", name, err)
	}
	addresses := make([]string, len(found))
	for i, ip := range found {
		addresses[i] = net.JoinHostPort(ip, port)
	}
	return addresses, nil
}

// addMember records a member and its gossip address.
func (c *Cluster) addMember(n *memberlist.Node) {
	m, err := decodeMeta(n.Meta)
	if err != nil || n.Name == c.address {
		return
	}
	address := n.Address()
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.declaredDead, n.Name)
	before := c.others[n.Name]
	c.others[n.Name] = Member{
		Address: n.Name, Gossip: address, Incarnation: m.Incarnation, State: m.State, Version: m.Version, Format: m.Format,
		gone: before.gone && before.Incarnation == m.Incarnation,
	}
	if before.Gossip != address {
		delete(c.knownAddresses, before.Gossip)
	}
	if c.soleOwner() == "" { // edges come and go, and find their owner themselves
		c.rememberAddress(address)
	}
}

// refutationWait is how long a member stays in the view after gossip has declared it dead. A running member refutes
// that claim at once. The claim is often wrong if it comes from a node that has just stood still or lost its network.
// A starved node waits starvedRefutationWait instead.
const (
	refutationWait        = 1500 * time.Millisecond
	starvedRefutationWait = 7 * time.Second
)

// removeMember removes a member that has left, or starts the refutationWait of a dead member. memberlist reports both
// in the same way, so a member counts as having left if its last state was Draining.
func (c *Cluster) removeMember(n *memberlist.Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	left := c.others[n.Name].State == Draining
	if _, known := c.knownAddresses[n.Address()]; known {
		c.knownAddresses[n.Address()] = addressRecord{removedAt: time.Now(), left: left}
	}
	if left {
		delete(c.others, n.Name)
		return
	}
	wait := refutationWait
	if c.isStarved() {
		wait = starvedRefutationWait
	}
	c.declaredDead[n.Name] = time.Now().Add(wait)
	time.AfterFunc(wait, c.requestViewUpdate)
}

// removeDead removes the members that have not refuted their death in time. The caller holds mu.
func (c *Cluster) removeDead() {
	for name, deadline := range c.declaredDead {
		if !time.Now().Before(deadline) {
			delete(c.declaredDead, name)
			delete(c.others, name)
		}
	}
}

// isIncompatible reports whether a join failed because an incompatible node answered.
func isIncompatible(err error) bool {
	return slices.ContainsFunc(incompatibilities, func(reason error) bool { return errors.Is(err, reason) })
}

// isLockedOut reports whether this node has joined nobody, because those that answered are incompatible or have other keys.
func (c *Cluster) isLockedOut(err error) bool {
	refused := isIncompatible(err) || c.config.KeysFixed && errors.Is(err, ErrOtherSecret)
	return refused && c.list.NumMembers() == 1
}

// LockedOut reports whether the nodes that this node should join have refused it ever since its start.
func (c *Cluster) LockedOut() bool { return c.lockedOut.Load() }

// joinError wraps an error from memberlist. memberlist flattens our errors to text, so this restores them for errors.Is.
func joinError(address string, err error) error {
	for _, reason := range incompatibilities {
		if _, rest, found := strings.Cut(err.Error(), reason.Error()); found {
			details, _, _ := strings.Cut(rest, "\n") // memberlist lists one error on each line
			return fmt.Errorf("cluster: join %s: %w%s", address, reason, details)
		}
	}
	if text := err.Error(); strings.Contains(text, "no installed keys could decrypt") || strings.Contains(text, "remote state is not encrypted") {
		return fmt.Errorf("cluster: join %s: %w", address, ErrOtherSecret)
	}
	return fmt.Errorf("cluster: join %s: %w", address, err)
}
