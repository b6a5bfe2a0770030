// Package winetest tests the Windows build of the command under Wine. Run it with ".ci/long windows".
package winetest
