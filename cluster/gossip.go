package cluster

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/memberlist"

	"github.com/placed-board/placed/internal/textfile"
)

func (c *Cluster) startGossip() error {
	m := memberlist.DefaultLANConfig()
	host, port, err := net.SplitHostPort(c.config.GossipListen)
	if err != nil {
		return err
	}
	if m.BindPort, err = strconv.Atoi(port); err != nil {
		return err
	}
	bind, err := resolveOne(host)
	if err != nil {
		return err
	}
	m.Name, m.BindAddr, m.AdvertiseAddr = c.address, bind, bind
	m.AdvertisePort = cmp.Or(int(c.config.AdvertiseGossipPort), m.BindPort)
	if c.config.Advertise != "" {
		if m.AdvertiseAddr, err = resolveOne(c.config.Advertise); err != nil {
			return err
		}
	}
	m.ProbeInterval, m.ProbeTimeout = c.config.ProbeInterval, c.config.ProbeTimeout
	m.EnableCompression = false // gossip packets are too small to gain from it. Members read both forms
	m.GossipInterval = gossipEvery
	m.SuspicionMult = c.config.SuspicionMult
	// memberlist can stretch both timeouts. We fix them, so that gossip declares a death after a known time.
	m.SuspicionMaxTimeoutMult = 1
	m.AwarenessMaxMultiplier = 1
	m.TCPTimeout = joinTimeout
	m.GossipToTheDeadTime = gossipToDeadFor
	m.DeadNodeReclaimTime = reclaimAfter
	m.PushPullInterval = pushPullEvery
	if len(c.config.Keys) > 0 {
		if c.keyring, err = memberlist.NewKeyring(c.config.Keys, c.config.Keys[0]); err != nil {
			return fmt.Errorf("cluster: gossip keys: %w", err)
		}
		m.Keyring = c.keyring
	}
	d := delegate{c}
	m.Delegate, m.Events, m.Alive, m.Merge, m.Conflict = d, d, d, d, d
	m.Logger = newGossipLog(c)
	if c.list, err = memberlist.Create(m); err != nil {
		return fmt.Errorf("cluster: listen for gossip on %s: %w", c.config.GossipListen, err)
	}
	c.gossip = c.list.LocalNode().Address()
	return nil
}

// resolveOne returns an IP address of a host; "" stands for every interface.
func resolveOne(host string) (string, error) {
	if host == "" {
		return "0.0.0.0", nil
	}
	if net.ParseIP(host) != nil {
		return host, nil
	}
	ip, err := net.ResolveIPAddr("ip", host)
	if err != nil {
		return "", fmt.Errorf("cluster: %w", err)
	}
	return ip.String(), nil
}

// SetKeys replaces the gossip keys. The first one encrypts, all of them decrypt. A cluster that started without keys cannot get any.
func (c *Cluster) SetKeys(keys [][]byte) error {
	if c.keyring == nil || len(keys) == 0 {
		return errors.New("cluster: gossip keys cannot be turned on or off while the node runs: restart it")
	}
	for _, key := range keys {
		if err := c.keyring.AddKey(key); err != nil {
			return fmt.Errorf("cluster: gossip key: %w", err)
		}
	}
	if err := c.keyring.UseKey(keys[0]); err != nil {
		return fmt.Errorf("cluster: gossip key: %w", err)
	}
	for _, old := range slices.Clone(c.keyring.GetKeys()) { // RemoveKey shifts the slice that GetKeys returns
		if !slices.ContainsFunc(keys, func(key []byte) bool { return bytes.Equal(key, old) }) {
			if err := c.keyring.RemoveKey(old); err != nil {
				return fmt.Errorf("cluster: gossip key: %w", err)
			}
		}
	}
	return nil
}

// ReadKeys reads gossip keys from a file, one a line, in base64 or hexadecimal. It ignores empty lines and lines that begin with #.
func ReadKeys(file string) ([][]byte, error) {
	text, err := textfile.ReadSecret(file)
	if err != nil {
		return nil, fmt.Errorf("cluster: gossip keys: %w", err)
	}
	var keys [][]byte
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		key, err := hex.DecodeString(line)
		if err != nil {
			key, err = base64.StdEncoding.DecodeString(line)
		}
		if err != nil || memberlist.ValidateKey(key) != nil {
			return nil, fmt.Errorf("cluster: %s, line %d: not 16, 24 or 32 bytes in base64 or hexadecimal", file, i+1)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("cluster: %s holds no gossip key", file)
	}
	return keys, nil
}

// delegate implements the callbacks of memberlist.
type delegate struct{ c *Cluster }

// NodeMeta implements memberlist.Delegate.
func (d delegate) NodeMeta(int) []byte { return d.c.ownMeta().encode() }

// NotifyMsg implements memberlist.Delegate.
func (delegate) NotifyMsg([]byte) {}

// GetBroadcasts implements memberlist.Delegate.
func (delegate) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState implements memberlist.Delegate.
func (delegate) LocalState(bool) []byte { return nil }

// MergeRemoteState implements memberlist.Delegate.
func (delegate) MergeRemoteState([]byte, bool) {}

// NotifyJoin implements memberlist.EventDelegate. It runs under memberlist's lock.
func (d delegate) NotifyJoin(n *memberlist.Node) {
	d.c.addMember(n)
	d.c.requestViewUpdate()
}

// NotifyLeave implements memberlist.EventDelegate.
func (d delegate) NotifyLeave(n *memberlist.Node) {
	d.c.removeMember(n)
	d.c.requestViewUpdate()
}

// NotifyUpdate implements memberlist.EventDelegate.
func (d delegate) NotifyUpdate(n *memberlist.Node) {
	d.c.addMember(n)
	d.c.requestViewUpdate()
}

// requestViewUpdate wakes updateViewLoop without blocking.
func (c *Cluster) requestViewUpdate() {
	select {
	case c.membersChanged <- struct{}{}:
	default:
	}
}

// NotifyAlive implements memberlist.AliveDelegate. It rejects incompatible nodes.
func (d delegate) NotifyAlive(n *memberlist.Node) error { return d.c.checkMember(n) }

// NotifyMerge implements memberlist.MergeDelegate: a join that would mix two boards is refused on both sides.
func (d delegate) NotifyMerge(nodes []*memberlist.Node) error {
	alive := slices.DeleteFunc(slices.Clone(nodes), func(n *memberlist.Node) bool {
		return n.State == memberlist.StateDead || n.State == memberlist.StateLeft
	})
	for _, n := range alive {
		err := d.c.checkMember(n)
		if isIncompatible(err) {
			d.c.refusals.add(n.Address(), err, len(alive))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// NotifyConflict implements memberlist.ConflictDelegate.
func (d delegate) NotifyConflict(existing, other *memberlist.Node) {
	d.c.reportOutsider("gossip", fmt.Errorf("%s and %s both advertise the message address %s: give each node its own", existing.Address(), other.Address(), existing.Name))
}

// checkMember returns why a node cannot be a member.
func (c *Cluster) checkMember(n *memberlist.Node) error {
	m, err := decodeMeta(n.Meta)
	if err == nil {
		err = m.checkCompatible(c.ownMeta(), c.config.FormatMin)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", n.Address(), err)
		c.reportOutsider("gossip", err)
	}
	return err
}
