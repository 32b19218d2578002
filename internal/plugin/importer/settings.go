package importer

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// setting is the value of one of etcd's flags, however it was given.
type setting struct {
	// value contains unknown where it cannot be read.
	value string
	// spelled is how the source names it, such as --quota-backend-bytes or ETCD_QUOTA_BACKEND_BYTES.
	spelled string
	// from is the key that holds the value, if any.
	from *reference
}

// settings is the configuration of the source's first member.
type settings struct {
	// flags are keyed by the flag's name, without dashes and without the prefix experimental-.
	flags map[string]setting
	// variables are the other environment variables of the container.
	variables []string
	// unread says what may hold more settings.
	unread []string
}

func (c settings) text(flag string) string { return c.flags[flag].value }

func (c settings) enabled(flag string) bool {
	return slices.Contains([]string{"true", "yes", "1", "t"}, strings.ToLower(c.text(flag)))
}

func (c *settings) set(flag string, s setting) {
	if s.value != "" { // etcd ignores empty variables
		c.flags[strings.TrimPrefix(flag, "experimental-")] = s
	}
}

// setVariable records an environment variable. Bitnami's image also takes flags as ETCD_CFG_*.
func (c *settings) setVariable(name string, s setting) bool {
	flag, isFlag := strings.CutPrefix(name, "ETCD_")
	if isFlag {
		s.spelled = name
		c.set(strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(flag, "CFG_"), "_", "-")), s)
	}
	return isFlag
}

// bitnamiConfig is the configuration file that Bitnami's image passes to etcd if it exists.
const bitnamiConfig = "/opt/bitnami/etcd/conf/etcd.yaml"

// read collects the settings from the environment, the command line and the configuration file. Later ones win.
func (s Source) read() settings {
	c := settings{flags: map[string]setting{}}
	variables := s.readEnvironment(&c)
	s.readCommand(&c, variables)
	if file := c.text("config-file"); file != "" {
		s.readFile(&c, file)
	} else if _, mounted := s.content(bitnamiConfig); mounted {
		s.readFile(&c, bitnamiConfig)
	}
	return c
}

func (s Source) readEnvironment(c *settings) map[string]string {
	variables := map[string]string{"HOSTNAME": podNames(s.StatefulSet)[0]}
	set := func(name string, value setting) {
		variables[name] = value.value
		if !c.setVariable(name, value) {
			c.variables = append(c.variables, name)
		}
	}
	etcd := container(s.StatefulSet)
	for _, from := range etcd.EnvFrom {
		for _, ref := range s.keysOf(c, from) {
			set(from.Prefix+ref.key, s.referenced(ref))
		}
	}
	for _, e := range etcd.Env {
		set(e.Name, s.valueOf(e, variables))
	}
	return variables
}

func (s Source) keysOf(c *settings, from corev1.EnvFromSource) []reference {
	var of reference
	var keys []string
	if from.SecretRef != nil {
		of, keys = reference{secret: true, name: from.SecretRef.Name}, s.SecretKeys[from.SecretRef.Name]
	} else if from.ConfigMapRef != nil {
		of.name = from.ConfigMapRef.Name
		keys = slices.Sorted(maps.Keys(s.ConfigMaps[of.name]))
	}
	if len(keys) == 0 {
		c.unread = append(c.unread, fmt.Sprintf("the variables in %s %s", of.kind(), of.name))
	}
	var list []reference
	for _, of.key = range keys {
		list = append(list, of)
	}
	return list
}

func (r reference) kind() string {
	if r.secret {
		return "Secret"
	}
	return "ConfigMap"
}

func (s Source) referenced(ref reference) setting {
	value, found := s.ConfigMaps[ref.name][ref.key]
	if ref.secret || !found {
		value = unknown
	}
	return setting{value: strings.TrimSpace(value), from: &ref}
}

func (s Source) valueOf(e corev1.EnvVar, variables map[string]string) setting {
	switch from := e.ValueFrom; {
	case from == nil:
		return setting{value: expand(e.Value, variables)}
	case from.SecretKeyRef != nil:
		return s.referenced(reference{true, from.SecretKeyRef.Name, from.SecretKeyRef.Key})
	case from.ConfigMapKeyRef != nil:
		return s.referenced(reference{false, from.ConfigMapKeyRef.Name, from.ConfigMapKeyRef.Key})
	case from.FieldRef != nil && from.FieldRef.FieldPath == "metadata.name":
		return setting{value: podNames(s.StatefulSet)[0]}
	case from.FieldRef != nil && from.FieldRef.FieldPath == "metadata.namespace":
		return setting{value: s.StatefulSet.Namespace}
	default:
		return setting{value: unknown}
	}
}

var kubernetesVariable = regexp.MustCompile(`\$\((\w+)\)`)

// expand replaces $(NAME) as the kubelet does.
func expand(text string, variables map[string]string) string {
	return kubernetesVariable.ReplaceAllStringFunc(text, func(match string) string {
		if value, set := variables[match[2:len(match)-1]]; set {
			return value
		}
		return match
	})
}

func (s Source) readCommand(c *settings, variables map[string]string) {
	etcd := container(s.StatefulSet)
	command := slices.Concat(etcd.Command, etcd.Args)
	if len(command) == 0 {
		return
	}
	if i := slices.IndexFunc(command, isEtcd); i >= 0 || strings.HasPrefix(command[0], "-") {
		for j := range command {
			command[j] = expand(command[j], variables)
		}
		c.readFlags(command[i+1:])
		return
	}
	if !c.readScript(strings.Join(s.withScripts(command), "\n"), variables) {
		c.unread = append(c.unread, "the flags that "+command[0]+" passes to etcd")
	}
}

func isEtcd(word string) bool { return path.Base(word) == "etcd" && !strings.ContainsAny(word, " \n=") }

// beforeCommand are the words that can precede a command's name.
var beforeCommand = []string{"exec", "export", "env", "then", "else", "do", "{", "nice", "readonly", "local"}

// readScript reads the variables and the etcd commands of a shell script, and reports whether it has such a command.
func (c *settings) readScript(script string, variables map[string]string) bool {
	found := false
	sh := shell{text: script, variables: variables}
	for words, more := sh.command(); more; words, more = sh.command() {
		for ; len(words) > 0; words = words[1:] {
			name, value, assigns := strings.Cut(words[0], "=")
			if assigns && variableName.FindString(name) == name {
				variables[name] = value
				c.setVariable(name, setting{value: value})
			} else if !slices.Contains(beforeCommand, words[0]) {
				break
			}
		}
		if len(words) > 0 && isEtcd(words[0]) {
			c.readFlags(words[1:])
			found = true
		}
	}
	return found
}

func (c *settings) readFlags(words []string) {
	for i := 0; i < len(words); i++ {
		if !strings.HasPrefix(words[i], "-") {
			if strings.HasPrefix(words[i], unknown) {
				c.unread = append(c.unread, "the flags that the script computes when it runs")
			}
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(words[i], "-"), "=")
		if !hasValue {
			value = "true"
			if i+1 < len(words) && !strings.HasPrefix(words[i+1], "-") && !strings.Contains(words[i+1], ">") {
				i++
				value = words[i]
			}
		}
		c.set(name, setting{value: value, spelled: "--" + name})
	}
}

// sections maps the sections of etcd's configuration file to the prefixes of their flags.
var sections = map[string]string{"client-transport-security": "", "peer-transport-security": "peer-"}

func (s Source) readFile(c *settings, file string) {
	text, mounted := s.content(file)
	var values map[string]any
	exact := func(d *json.Decoder) *json.Decoder { d.UseNumber(); return d }
	if !mounted || yaml.Unmarshal([]byte(text), &values, exact) != nil {
		c.unread = append(c.unread, "the configuration file "+strings.ReplaceAll(file, unknown, "*"))
		return
	}
	// etcd ignores its other flags and variables once it has a file. Those of the scripts around it still apply.
	maps.DeleteFunc(c.flags, func(flag string, _ setting) bool { return !slices.Contains(ofScripts, flag) })
	set := func(flag, key string, value any) {
		if value != nil {
			c.set(flag, setting{value: fmt.Sprint(value), spelled: key + " in " + path.Base(file)})
		}
	}
	for key, value := range values {
		prefix, isSection := sections[key]
		if !isSection {
			set(key, key, value)
			continue
		}
		section, _ := value.(map[string]any)
		for inner, value := range section {
			set(prefix+inner, inner, value)
		}
	}
}

// listener is how the source serves clients.
type listener struct {
	tls  bool
	port int32
	// plain reports whether it accepts http on that port.
	plain bool
}

var urlParts = regexp.MustCompile(`^(https?)://(.*):(\d+)/?$`)

var loopbacks = []string{"127.0.0.1", "localhost", "[::1]"}

func (c settings) listener() listener {
	l := listener{port: metadata.ClientPort}
	found, plain := false, map[int32]bool{}
	for url := range strings.SplitSeq(c.text("listen-client-urls"), ",") {
		parts := urlParts.FindStringSubmatch(strings.TrimSpace(url))
		if parts == nil || slices.Contains(loopbacks, parts[2]) {
			continue
		}
		port, _ := strconv.ParseInt(parts[3], 10, 32) // digits
		if !l.tls {
			l.port, l.tls = int32(port), parts[1] == "https"
		}
		plain[int32(port)], found = plain[int32(port)] || parts[1] == "http", true
	}
	l.plain = plain[l.port]
	if !found {
		l.tls = c.text("cert-file") != "" || c.enabled("auto-tls")
		l.plain = !l.tls
	}
	return l
}
