package traces

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"mc/internal/child"
	"mc/internal/describe/plain"
)

// darkModeStyle is added to the SVG of Graphviz, whose colours cannot depend on the reader's
// settings. It exchanges light and dark, but keeps the hues.
const darkModeStyle = "<style>@media (prefers-color-scheme: dark) { .graph { filter: invert(.92) hue-rotate(180deg) } }</style>\n"

// Render turns a graph in the dot language into the contents of an image file. The format is "svg",
// "png" or "pdf"; in a browser, SVG has a dark mode. Render runs the program dot of Graphviz, and
// returns an error if that is not installed or fails, or if the graph is empty. If ctx ends first,
// Render kills dot and returns the cause.
func Render(ctx context.Context, graph []byte, format string) ([]byte, error) {
	if len(graph) == 0 { // Graphviz would return an empty file
		return nil, errors.New("there is no graph to render")
	}
	cmd := exec.Command("dot", "-T"+format)
	var stdout, stderr bytes.Buffer
	cmd.Stdin = bytes.NewReader(graph)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := child.Run(ctx, cmd); err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		firstLine, _, _ := strings.Cut(strings.TrimSpace(stderr.String()), "\n")
		return nil, fmt.Errorf("dot, which is a part of Graphviz: %w: %s", err, plain.Escape(firstLine))
	}
	image := stdout.Bytes()
	if format == "svg" {
		image = bytes.Replace(image, []byte("</svg>"), []byte(darkModeStyle+"</svg>"), 1)
	}
	return image, nil
}
