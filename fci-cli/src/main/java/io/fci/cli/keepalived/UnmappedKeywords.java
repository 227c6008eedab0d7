package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.cli.keepalived.ImportNote.Result.UNNEEDED;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Classifies the directives that no mapper has used.
final class UnmappedKeywords {
    private record Entry(Pattern blocks, ImportNote.Result result, String reason, Pattern keywords) {
        Entry(String blocks, ImportNote.Result result, String reason, String keywords) {
            this(Pattern.compile(blocks), result, reason, Pattern.compile(keywords.strip().replaceAll("\\s+", "|")));
        }
    }

    private static final String SETTINGS = "file|global_defs|vrrp_instance|vrrp_sync_group";
    private static final List<Entry> ENTRIES = List.of(
            new Entry("file", LOST, "FCI does not balance load; keep this block in a keepalived without VRRP",
                    "virtual_server virtual_server_group SSL"),
            new Entry("file", LOST, "move it to the node's network configuration",
                    "static_(ipaddress|routes|rules) track_group"),
            new Entry("file", IGNORED, "no imported instance tracks it",
                    "vrrp_script vrrp_track_process (vrrp_)?track_file"),
            new Entry(SETTINGS, LOST, "FCI does not manage IPVS",
                    "lvs_sync_daemon(_interface)? lvs_timeouts lvs_flush\\w*"),
            new Entry(SETTINGS, LOST, "FCI has no BFD; consider a gateway requirement", "bfd_instance track_bfd"),
            new Entry(SETTINGS, LOST, "FCI uses the owner's MAC address and creates no interface",
                    "use_vmac(_addr)? use_ipvlan"),
            new Entry(SETTINGS, LOST, "FCI does not move routing rules; add them to every node", "virtual_rules"),
            new Entry(SETTINGS, LOST, "FCI manages addresses in its own network namespace", "net_namespace(_ipvs)?"),
            new Entry(SETTINGS, LOST, "FCI accepts traffic to the address; use a firewall rule", "no_accept"),
            new Entry(SETTINGS, LOST, "FCI sends no mail; see 'fci notify add'", "smtp_alert(_vrrp|_checker)?"),
            new Entry(SETTINGS, LOST, "FCI has no such hook; see 'fci notify add'",
                    "(vrrp_|lvs_)?notify_fifo(_script)? notify_deleted notify_master_rx_lower_pri (startup|shutdown)_script"),
            new Entry(SETTINGS, LOST, "FCI has no SNMP or D-Bus interface; use its metrics or API",
                    "enable_(traps|dbus|snmp_\\w+)"),
            new Entry(SETTINGS, LOST, "set failures and passes of the link requirement instead",
                    "interface_up_down_delays"),
            new Entry(SETTINGS, CHANGED, "keepalived's strict mode drops traffic to the address; FCI accepts it",
                    "vrrp_strict strict_mode"),
            new Entry(SETTINGS, CHANGED, "FCI does not check who can modify a script", "enable_script_security"),
            new Entry(SETTINGS, UNNEEDED, "only mail alerts use it, which are reported where they are enabled",
                    "notification_email(_from)? smtp_(server|helo_name|connect_timeout) no_email_faults no_checker_emails"),
            new Entry(SETTINGS, UNNEEDED, "FCI announces addresses on its own schedule",
                    "(vrrp_)?(vmac_)?(garp|gna)_\\w+ vrrp_min_garp"),
            new Entry(SETTINGS, UNNEEDED, "a setting of VRRP, which FCI replaces with a quorum and leases", """
                    state virtual_router_id advert_int authentication auth_hmac (vrrp_)?version native_ipv6 accept vrf
                    unicast_(peer|src_ip|ttl|fault_no_peer) mcast_(src|dst)_ip vrrp_mcast_group[46] track_src_ip
                    (vrrp_)?(check_unicast_src|skip_check_adv_addr|down_timer_adverts|owner_ignore_adverts)
                    (vrrp_)?(lower_prio_no_advert|higher_prio_send_advert|notify_priority_changes)
                    old_unicast_checksum v3_checksum_as_v2 timer_expired_backup thread_timer_expired vmac_xmit_base
                    no_virtual_ipaddress global_tracking sync_group_tracking_weight disable_local_igmp log_unknown_vrids
                    vrrp_startup_delay vrrp_delay_after_boot"""),
            new Entry(SETTINGS, UNNEEDED, "a setting of the keepalived daemon", """
                    router_id lvs_id debug instance use_pid_dir child_wait_time namespace_with_ipsets linkbeat_\\w+
                    (\\w+_)?process_names? use_symlink_paths set_supplementary_groups (startup|shutdown)_script_timeout
                    max_auto_priority min_auto_priority_delay checker_log_all_failures dynamic_interfaces
                    (vrrp|checker|bfd)_(priority|no_swap|rt_priority|cpu_affinity|rlimit_rtt?ime) vrrp_ip(tables|sets)
                    nftables\\w* snmp_\\w+ dbus_\\w+ \\w+_rcv_bufs(_force)? vrrp_rx_bufs_\\w+ kernel_rx_buf_size
                    rs_init_notifies vmac_(addr_)?prefix umask random_seed reload_\\w+ include_check config_save_dir
                    tmp_config_directory data_use_instance json_version iproute_(usr|etc)_dir \\w+_dump_file
                    fifo_write_vrrp_states_on_reload promote_secondaries"""));

    private UnmappedKeywords() {}

    /// The notes on everything in the block, with at least one for each directive.
    static Stream<ImportNote> complete(ConfigDirective block) {
        return block.children().stream().flatMap(child -> {
            if (child.notes().isEmpty()) {
                classify(block, child);
            }
            return Stream.concat(child.notes().stream(), complete(child));
        });
    }

    private static void classify(ConfigDirective block, ConfigDirective directive) {
        if (String.join(" ", directive.words()).matches("(smtp_alert\\w*|strict_mode) (off|false|no)")) {
            directive.report(UNNEEDED, "turned off");
            return;
        }
        ENTRIES.stream().filter(entry -> entry.blocks().matcher(block.keyword()).matches()
                && entry.keywords().matcher(directive.keyword()).matches()).findFirst()
                .ifPresentOrElse(entry -> directive.reportBlock(entry.result(), entry.reason()),
                        () -> directive.reportBlock(IGNORED,
                                "unknown keyword in this place, which keepalived skips too; check the spelling"));
    }
}
