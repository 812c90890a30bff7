EXTRA_DIST += README.md COPYING CONTRIBUTING.md SECURITY.md NEWS .clang-format \
	.editorconfig contrib/packages contrib/check contrib/demo \
	contrib/demo-history contrib/jobs contrib/outline \
	contrib/compiler contrib/lint contrib/lint.exempt contrib/nodejs \
	.clang-tidy compile_flags.txt mypy.ini \
	.prettierrc .shellcheckrc eslint.config.cjs \
	contrib/e164d.lua contrib/Containerfile \
	contrib/containers/Caddyfile contrib/containers/compose.yaml \
	contrib/containers/e164d.yaml contrib/containers/statefulset.yaml \
	contrib/e164-notify.service.in

EXTRA_DIST += debian/README.source debian/changelog debian/control \
	debian/copyright debian/e164ctl.install debian/e164d.docs \
	debian/e164d.install debian/e164d.postrm \
	debian/e164d.prerm debian/rules debian/source/format \
	debian/source/options

# The samples that the manual names
examplesdir = $(docdir)/examples
dist_examples_DATA = contrib/e164d.yaml
grafanadir = $(examplesdir)/grafana
dist_grafana_DATA = contrib/grafana/e164d.json
prometheusdir = $(examplesdir)/prometheus
dist_prometheus_DATA = contrib/prometheus/alerts-test.yml \
	contrib/prometheus/alerts.yml \
	contrib/prometheus/prometheus.yml
proxydir = $(examplesdir)/proxy
dist_proxy_DATA = contrib/proxy/Caddyfile \
	contrib/proxy/nginx.conf
secondariesdir = $(examplesdir)/secondaries
dist_secondaries_DATA = contrib/secondaries/dnsdist.conf \
	contrib/secondaries/e164d.yaml \
	contrib/secondaries/knot.conf \
	contrib/secondaries/named.conf \
	contrib/secondaries/nsd.conf \
	contrib/secondaries/pdns.conf \
	contrib/secondaries/unbound.conf
dist_secondaries_SCRIPTS = contrib/secondaries/key \
	contrib/secondaries/pdns-zone
sipdir = $(examplesdir)/sip
dist_sip_DATA = contrib/sip/kamailio.cfg \
	contrib/sip/own-numbers.cfg \
	contrib/sip/redirect.cfg \
	contrib/sip/verify.cfg
asteriskdir = $(examplesdir)/sip/asterisk
dist_asterisk_DATA = contrib/sip/asterisk/extensions.conf \
	contrib/sip/asterisk/pjsip.conf

# The unit and what belongs to it. systemd looks below /usr/local/lib, too.
unitdir = $(prefix)/lib/systemd/system
sysusersdir = $(prefix)/lib/sysusers.d
tmpfilesdir = $(prefix)/lib/tmpfiles.d
UNITS = contrib/e164d.service \
	contrib/e164d-backup.service contrib/e164-notify.service
dist_unit_DATA = contrib/e164d-backup.timer
nodist_unit_DATA = $(UNITS)
CLEANFILES += $(UNITS)
EXTRA_DIST += contrib/e164d.service.in contrib/e164d.sysusers \
	contrib/e164d.tmpfiles contrib/e164d-backup.service.in
contrib/e164d.service: contrib/e164d.service.in Makefile
	$(place)
contrib/e164d-backup.service: contrib/e164d-backup.service.in Makefile
	$(place)
contrib/e164-notify.service: contrib/e164-notify.service.in Makefile
	$(place)
place = $(AM_V_GEN)$(MKDIR_P) $(@D) && sed -e 's|@sbindir[@]|$(sbindir)|g' \
	-e 's|@bindir[@]|$(bindir)|g' $(srcdir)/$@.in >$@.new && mv $@.new $@

# Shell completion
COMPLETIONS = contrib/completion/e164ctl.bash contrib/completion/e164ctl.zsh
noinst_DATA = $(COMPLETIONS)
CLEANFILES += $(COMPLETIONS)
EXTRA_DIST += contrib/completion/e164ctl.bash.in \
	contrib/completion/e164ctl.zsh.in
contrib/completion/e164ctl.bash: contrib/completion/e164ctl.bash.in $(GENERATE)
	$(generate)
contrib/completion/e164ctl.zsh: contrib/completion/e164ctl.zsh.in $(GENERATE)
	$(generate)

# Installed under other names: bash and zsh find completion by the name of the
# command, systemd its files by their ending.
bashdir = $(datadir)/bash-completion/completions
zshdir = $(datadir)/zsh/site-functions
install-data-local: $(COMPLETIONS)
	$(MKDIR_P) '$(DESTDIR)$(bashdir)' '$(DESTDIR)$(zshdir)' \
	    '$(DESTDIR)$(sysusersdir)' '$(DESTDIR)$(tmpfilesdir)'
	$(INSTALL_DATA) contrib/completion/e164ctl.bash \
	    '$(DESTDIR)$(bashdir)/e164ctl'
	ln -sf e164ctl '$(DESTDIR)$(bashdir)/e164d'
	$(INSTALL_DATA) contrib/completion/e164ctl.zsh \
	    '$(DESTDIR)$(zshdir)/_e164ctl'
	$(INSTALL_DATA) $(srcdir)/contrib/e164d.sysusers \
	    '$(DESTDIR)$(sysusersdir)/e164d.conf'
	$(INSTALL_DATA) $(srcdir)/contrib/e164d.tmpfiles \
	    '$(DESTDIR)$(tmpfilesdir)/e164d.conf'
uninstall-local:
	rm -f '$(DESTDIR)$(bashdir)/e164ctl' '$(DESTDIR)$(bashdir)/e164d' \
	    '$(DESTDIR)$(zshdir)/_e164ctl' \
	    '$(DESTDIR)$(sysusersdir)/e164d.conf' \
	    '$(DESTDIR)$(tmpfilesdir)/e164d.conf'
