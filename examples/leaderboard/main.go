// Command leaderboard totals the points of players and ranks them. It demonstrates a microbatch
// topology with a join, and a query topology.
//
//	go run ./examples/leaderboard              # in memory
//	go run ./examples/leaderboard --data dir   # on disk
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
)

func main() {
	dir := flag.String("data", "", "store data in this directory (default: keep it in memory)")
	flag.Parse()
	if err := start(context.Background(), *dir, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

const help = `  PLAYER GAME POINTS   record a play
  game GAME FACTOR     multiply the game's points by FACTOR in future plays
  top [N]              show the top N players (default 10)
  of PLAYER            show a player's total
  quit                 exit the program
`

// start opens the leaderboard in dir. It then reads commands from the reader and executes them.
func start(ctx context.Context, dir string, in io.Reader, out io.Writer) error {
	b, err := OpenBoard(ctx, dir)
	if err != nil {
		return err
	}
	fmt.Fprint(out, `Leaderboard. To record a play, type a line such as "alice chess 3". Type "help" for all `+
		"commands.\n> ")
	lines := bufio.NewScanner(in)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if len(words) == 1 && words[0] == "quit" {
			break
		}
		if err := do(ctx, b, out, words); err != nil {
			fmt.Fprintln(out, err)
		}
		fmt.Fprint(out, "> ")
	}
	fmt.Fprintln(out)
	return errors.Join(lines.Err(), b.Close())
}

func do(ctx context.Context, b *Board, out io.Writer, words []string) error {
	number := func(i int) (int, error) {
		n, err := strconv.Atoi(words[i])
		if err != nil || n < 0 || n > 1_000_000 {
			return 0, fmt.Errorf("%q is not a number from 0 to 1000000", words[i])
		}
		return n, nil
	}
	switch {
	case len(words) == 0:
		return nil
	case words[0] == "help":
		fmt.Fprint(out, help)
		return nil
	case words[0] == "top" && len(words) <= 2:
		n := 10
		if len(words) == 2 {
			var err error
			if n, err = number(1); err != nil {
				return err
			}
		}
		return top(ctx, b, out, n)
	case words[0] == "of" && len(words) == 2:
		if err := b.Counted(ctx); err != nil {
			return err
		}
		total, ok, err := b.Total(ctx, words[1])
		if err == nil && !ok {
			return fmt.Errorf("%s has not played", words[1])
		}
		fmt.Fprintf(out, "%s has %d\n", words[1], total)
		return err
	case words[0] == "game" && len(words) == 3:
		n, err := number(2)
		if err != nil {
			return err
		}
		return b.Game(ctx, Game{words[1], n})
	case len(words) == 3:
		n, err := number(2)
		if err != nil {
			return err
		}
		return b.Play(ctx, Play{words[0], words[1], n})
	}
	return errors.New(`invalid command; type "help" for a list of commands`)
}

func top(ctx context.Context, b *Board, out io.Writer, n int) error {
	if err := b.Counted(ctx); err != nil {
		return err
	}
	ranks, err := b.Top(ctx, n)
	for i, r := range ranks {
		fmt.Fprintf(out, "%3d  %-20s %d\n", i+1, r.Player, r.Total)
	}
	if err == nil && len(ranks) == 0 {
		fmt.Fprintln(out, "Nobody has played yet.")
	}
	return err
}
