package status

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/ui"
	"github.com/quorate/quorate/internal/plugin/view"
	uipage "github.com/quorate/quorate/internal/plugin/view/page"
)

type uiOptions struct {
	port           uint16
	all, noBrowser bool
}

// NewUICommand returns the ui command.
func NewUICommand(p *cli.Plugin) *cobra.Command {
	var o uiOptions
	cmd := &cobra.Command{
		Use:   "ui",
		Short: "Open a live dashboard in the browser",
		Long: "Open a live, read-only dashboard of your clusters in the browser. It covers all namespaces unless\n" +
			"you set --namespace.\n\n" +
			"The dashboard uses your Kubernetes credentials and is served on localhost until you press Ctrl-C.",
		Example: "  kubectl quorate ui\n  kubectl quorate ui -n shop --port 8080 --no-browser",
		Args:    cobra.NoArgs, ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error { return serveUI(cmd.Context(), p, o) },
	}
	cmd.Flags().BoolVarP(&o.all, "all-namespaces", "A", false,
		"show the clusters of all namespaces (the default)")
	cmd.Flags().Uint16Var(&o.port, "port", 0, "port on 127.0.0.1; 0 picks a free one")
	cmd.Flags().BoolVar(&o.noBrowser, "no-browser", false, "print the URL without opening a browser")
	return cmd
}

func serveUI(ctx context.Context, p *cli.Plugin, o uiOptions) error {
	if err := p.Connect(); err != nil {
		return err
	}
	defer p.Source.Close()
	if o.all {
		p.Overrides.Context.Namespace = ""
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(int(o.port))))
	if err != nil {
		return fmt.Errorf("serve the page: %w", err)
	}
	read := func(ctx context.Context, at uipage.Place) (view.Overview, error) { return readPage(ctx, p, at) }
	s := &ui.Server{
		Read: read, Why: gather.Why, Context: p.ContextName(), Flags: p.ContextFlags(), Every: cli.RefreshInterval,
	}
	server := &http.Server{
		Handler: s.Handler(), ReadHeaderTimeout: 10 * time.Second,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	here := "http://" + listener.Addr().String()
	fmt.Fprintln(p.Out, here+s.Path())
	fmt.Fprintln(p.Out, "Anyone with this URL can view the dashboard with your permissions. Press Ctrl-C to stop.")
	if !o.noBrowser && !openBrowser(ctx, here+s.Once()) {
		fmt.Fprintln(p.Err, "Could not open a browser. Open the URL manually.")
	}
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve the page: %w", err)
	}
	return nil
}

// readPage reads one cluster, or all that the user may see.
func readPage(ctx context.Context, p *cli.Plugin, at uipage.Place) (view.Overview, error) {
	scope := gather.Scope{Namespace: at.Namespace, Name: at.Name, Members: at.Name != ""}
	if at.Name == "" {
		scope.Namespace = p.Overrides.Context.Namespace
	}
	known, err := p.Source.Known(ctx, scope)
	if scope.Namespace == "" && apierrors.IsForbidden(err) {
		scope.Namespace = p.Namespace
		known, err = p.Source.Known(ctx, scope)
		known.Unread = append(known.Unread, view.Gap{
			What: "clusters outside of namespace " + p.Namespace,
			Why: "you do not have permission to list them; choose another namespace with kubectl quorate ui " +
				"--namespace",
		})
	}
	if apierrors.IsForbidden(err) && at.Name == "" {
		return view.Overview{}, fmt.Errorf("you do not have permission to list the etcd clusters of namespace %s. To "+
			"choose another, run kubectl quorate ui --namespace NAME", scope.Namespace)
	}
	if err != nil {
		return view.Overview{}, err
	}
	return view.Build(known), nil
}

// openBrowser reports whether a browser was asked to open the address.
func openBrowser(ctx context.Context, address string) bool {
	var command []string
	switch runtime.GOOS {
	case "darwin":
		command = []string{"open", address}
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler", address}
	default:
		if os.Getenv("DISPLAY") == "" && os.Getenv("WAYLAND_DISPLAY") == "" {
			return false
		}
		command = []string{"xdg-open", address}
	}
	cmd := exec.CommandContext(context.WithoutCancel(ctx), command[0], command[1:]...)
	if err := cmd.Start(); err != nil {
		return false
	}
	go func() { _ = cmd.Wait() }()
	return true
}
