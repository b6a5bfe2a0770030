package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/web/auth"
)

func newToken() *cobra.Command {
	cmd := &cobra.Command{
		Use: "token", Short: "Manage access tokens for browsers and HTTP clients",
		Long: "Manage access tokens. If the nodes have certificates, browsers and HTTP clients\nmust authenticate with a " +
			"token. Each token has one of these roles:\n\n  read    Can view the cluster and read the data of its modules.\n " +
			" append  Has the permissions of the read role, and can also append records.\n  admin   Has the permissions of " +
			"the append role, and can also pause topologies,\n          skip records, set options and fetch profiles.",
		Example: "  ramaworkshop token create --role read\n  ramaworkshop token list",
	}
	cmd.AddCommand(newTokenCreate(), newTokenList(), newTokenRevoke())
	return cmd
}

// createdToken is a new token with its secret, which is shown only once.
type createdToken struct {
	meta.Token
	Text string `json:"token"`
}

func newTokenCreate() *cobra.Command {
	r := &targetFlags{}
	c := meta.CreateToken{}
	role, lifetime := "", ""
	asJSON := false
	cmd := &cobra.Command{
		Use: "create", Short: "Create an access token", Args: cobra.NoArgs,
		Long: "Create an access token and print it to standard output. The token cannot be\nshown again, because the " +
			"cluster stores only its hash.",
		Example: "  ramaworkshop token create --role read\n  ramaworkshop token create --role append --name shop --for 30d",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if role == "" {
				return errors.New("--role is required: specify read, append or admin")
			}
			c.Role = meta.Role(role)
			var err error
			if c.For, err = parseDays(lifetime); err != nil {
				return err
			}
			_, tlsConfig, err := r.resolve()
			if err != nil {
				return err
			}
			var created createdToken
			created.Text, c.Hash = auth.NewToken()
			created.Token, err = r.createToken(cmd.Context(), &c)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), created)
			}
			w := cmd.ErrOrStderr()
			fmt.Fprintf(w, "Created token %s with the role %s, valid until %s. Copy the token now, because it will not be "+
				"shown again:\n",
				created.Called(), created.Role, formatExpiry(created.Token, "revoked"))
			if _, err = fmt.Fprintln(cmd.OutOrStdout(), created.Text); err == nil && tlsConfig == nil {
				fmt.Fprintln(w, "The nodes have no certificates, so they need no token, and accept only their own user.")
			}
			return err
		},
	}
	r.add(cmd)
	f := cmd.Flags()
	f.StringVar(&role, "role", "", "role of the token: read, append or admin (required)")
	f.StringVar(&c.Name, "name", "", `name to show in "token list" and in the history of operations`)
	f.StringVar(&lifetime, "for", "", "lifetime of the token, such as 30d or 12h (default: until revoked)")
	f.BoolVar(&asJSON, "json", false, "print the output as JSON")
	completeChoices(cmd, "role", "read", "append", "admin")
	return cmd
}

// createToken creates a token and returns its stored metadata.
func (r *targetFlags) createToken(ctx context.Context, c *meta.CreateToken) (meta.Token, error) {
	node, err := r.dial()
	if err != nil {
		return meta.Token{}, err
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(ctx, nodeRequestTimeout)
	defer cancel()
	done, err := node.Do(ctx, c)
	if err != nil {
		return meta.Token{}, err
	}
	seen, err := node.Newer(ctx, api.StateQuery{After: done.Version - 1, Tokens: true})
	if err != nil {
		return meta.Token{}, err
	}
	return seen.State.Tokens[c.Hash], nil
}

// parseDays parses a duration that may include days, such as 30d, 12h or 1d12h.
func parseDays(text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	var d time.Duration
	number, rest, hasDays := strings.Cut(text, "d")
	n, err := strconv.ParseUint(number, 10, 15)
	if !hasDays {
		n, rest, err = 0, text, nil
	}
	if err == nil && rest != "" {
		d, err = time.ParseDuration(rest)
	}
	if d += time.Duration(n) * 24 * time.Hour; err != nil || d <= 0 {
		return 0, fmt.Errorf("invalid value %q for --for: expected a duration, such as 30d or 12h", text)
	}
	return d, nil
}

// formatExpiry formats a token's expiry time, or returns fallback if the token never expires.
func formatExpiry(t meta.Token, fallback string) string {
	if t.Until == nil {
		return fallback
	}
	return t.Until.Local().Format("2006-01-02 15:04")
}

func newTokenList() *cobra.Command {
	return nodeRequestCommand(&cobra.Command{
		Use: "list", Short: "List the valid access tokens", Args: cobra.NoArgs, Example: "  ramaworkshop token list",
		Long: "List the valid access tokens. The output shows each token's ID, name, role,\ncreator and expiry time, but " +
			"not its secret value.",
	}, func(ctx context.Context, c *api.Client, _ []string) ([]meta.Token, error) {
		seen, err := c.State(ctx, api.StateQuery{Tokens: true, Fresh: true})
		if err != nil {
			return nil, err
		}
		tokens := slices.AppendSeq([]meta.Token{}, maps.Values(seen.State.Tokens))
		slices.SortFunc(tokens, func(a, b meta.Token) int { return a.Made.Compare(b.Made) })
		return tokens, nil
	}, func(w io.Writer, tokens []meta.Token) error {
		if len(tokens) == 0 {
			_, err := fmt.Fprintln(w, `There are no tokens. To create one, run "ramaworkshop token create --role read".`)
			return err
		}
		t := newTable(w, "ID", "NAME", "ROLE", "CREATOR", "CREATED", "EXPIRES")
		for _, k := range tokens {
			t.row(k.ID, k.Name, k.Role, k.By, k.Made.Local().Format("2006-01-02 15:04"), formatExpiry(k, "never"))
		}
		return t.Flush()
	})
}

func newTokenRevoke() *cobra.Command {
	r := &targetFlags{}
	cmd := &cobra.Command{
		Use: "revoke TOKEN", Short: "Revoke an access token", Args: cobra.ExactArgs(1),
		Long: "Revoke an access token immediately. TOKEN is the token's ID or name, as shown by\n\"ramaworkshop token " +
			`list".`,
		Example: "  ramaworkshop token revoke shop",
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := r.dial()
			if err != nil {
				return err
			}
			defer c.Close()
			ctx, cancel := context.WithTimeout(cmd.Context(), nodeRequestTimeout)
			defer cancel()
			name := auth.DisplayName(args[0])
			if _, err := c.Do(ctx, &meta.RevokeToken{Token: name}); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Revoked token %s.\n", name)
			return err
		},
	}
	r.add(cmd)
	return cmd
}
